package io.concordat.files;

import io.concordat.change.internal.settings.PbftDefences;
import io.concordat.config.Settings.Units;
import io.concordat.config.internal.ByteSizes;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * One key: the file it is in, what it means, what it may be.
 *
 * @param least lowest value, in nanoseconds, bytes or plain units; ignored for text and flags
 * @param most highest value
 */
public record ConfigKey(String name, Scope scope, Kind kind, String otherwise, long least, long most, String doc) {
    static final String LOG_STORE = "log.store";

    /** The texts that may only have some values. */
    private static final Map<String, List<String>> CHOICES =
            Map.of(LOG_STORE, List.of("rocksdb", "segments"), TlsSettings.REQUIRE, List.of("none", "members", "all"));

    /** The file a key is in. */
    public enum Scope {
        /** Agreed by all nodes: a difference is refused when they meet. */
        CLUSTER("cluster.toml"),
        NODE("node.toml");

        private final String file;

        Scope(String file) {
            this.file = file;
        }

        public String file() {
            return file;
        }
    }

    /** What a value looks like. */
    public enum Kind {
        TEXT("text"),
        FLAG("true or false"),
        NUMBER("a whole number"),
        DURATION("a duration such as 500ms, 30s, 5m or 14d"),
        BYTES("a size such as 64MiB");

        private final String description;

        Kind(String description) {
            this.description = description;
        }

        private long parse(String value) {
            return switch (this) {
                case DURATION -> Units.durationNanos(value);
                case BYTES -> Units.bytes(value);
                default -> Long.parseLong(value);
            };
        }

        String shown(long value) {
            return switch (this) {
                case DURATION -> value % 1_000_000_000L == 0 ? value / 1_000_000_000L + "s" : value / 1_000_000 + "ms";
                case BYTES -> ByteSizes.exact(value);
                default -> Long.toString(value);
            };
        }
    }

    /** Text or a flag. */
    static ConfigKey of(Scope scope, Kind kind, String name, String otherwise) {
        return new ConfigKey(name, scope, kind, otherwise, 0, 0, "");
    }

    /** A quantity; {@code bounds} are its lowest and its highest value, such as "1s to 60s". */
    static ConfigKey of(Scope scope, Kind kind, String name, String otherwise, String bounds) {
        String[] ends = bounds.split(" to ");
        return new ConfigKey(name, scope, kind, otherwise, kind.parse(ends[0]), kind.parse(ends[1]), "");
    }

    ConfigKey means(String text) {
        return new ConfigKey(name, scope, kind, otherwise, least, most, text);
    }

    /** Throws {@link ConfigRefused}, naming key, value and what was expected. */
    public void check(String value) {
        if (PbftDefences.isOff(name, value)) {
            return;
        }
        List<String> choices = CHOICES.get(name);
        if (choices != null && !choices.contains(value)) {
            throw ConfigRefused.usage(name + " = '" + value + "' cannot be used", String.join(" or ", choices));
        }
        try {
            boolean usable =
                    switch (kind) {
                        case TEXT -> !value.isBlank();
                        case FLAG -> value.strip().matches("(?i)true|false");
                        default -> kind.parse(value) >= least && kind.parse(value) <= most;
                    };
            if (usable) {
                return;
            }
        } catch (IllegalArgumentException e) {
            throw unusable(value);
        }
        throw unusable(value);
    }

    /**
     * Checks {@code value}, and returns it as files and configurations hold it. The usual spellings stay as they are,
     * because the fingerprint of a founding covers the text.
     */
    public String portable(String value) {
        check(value);
        if (PbftDefences.isOff(name, value)) {
            return PbftDefences.OFF;
        }
        return switch (kind) {
            case TEXT, NUMBER -> value;
            case FLAG -> canonical(value);
            case DURATION -> value.strip().matches("\\d{1,18}\\s*(ns|us|ms|s|m|h)") ? value : canonical(value);
            case BYTES -> value.strip().matches("(?i)\\d{1,18}\\s*(b|[kmg]ib)?") ? value : canonical(value);
        };
    }

    /** One text for all spellings of a value. Throws {@link IllegalArgumentException} for what is no value. */
    String canonical(String value) {
        if (PbftDefences.isOff(name, value)) {
            return PbftDefences.OFF;
        }
        return switch (kind) {
            case TEXT -> value;
            case FLAG -> value.strip().toLowerCase(Locale.ROOT);
            case NUMBER, BYTES -> kind.shown(kind.parse(value));
            case DURATION ->
                kind.parse(value) % 1_000_000 == 0 ? kind.shown(kind.parse(value)) : kind.parse(value) + "ns";
        };
    }

    private ConfigRefused unusable(String value) {
        String bounds = bounds().isEmpty() ? "" : " between " + kind.shown(least) + " and " + kind.shown(most);
        return ConfigRefused.usage(name + " = '" + value + "' cannot be used", kind.description + bounds + orOff());
    }

    public String bounds() {
        return kind == Kind.TEXT || kind == Kind.FLAG ? "" : kind.shown(least) + " … " + kind.shown(most) + orOff();
    }

    private String orOff() {
        return PbftDefences.KEYS.contains(name) ? ", or " + PbftDefences.OFF : "";
    }
}
