package io.concordat.spring.internal;

import io.concordat.files.ConfigKey;
import io.concordat.files.ConfigKeys;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.env.Environment;

/** Described in {@code spring-configuration-metadata.json}. A misspelt name stops the start. */
@ConfigurationProperties(prefix = "concordat.member", ignoreUnknownFields = false)
record MemberProperties(
        @Nullable String directory,
        @Nullable List<String> peers,
        @Nullable String self,
        @Nullable String secretFile,
        @DefaultValue("cluster") Mode mode,
        @DefaultValue Map<String, String> settings) {
    /** How the key of a map ends for an element of a list. */
    private static final Pattern ELEMENT = Pattern.compile("(\\.\\d+|\\[\\d+])$");

    enum Mode {
        CLUSTER,
        SINGLE,
        IN_MEMORY
    }

    /**
     * The settings under the names of {@code node.toml}. Spring does not relax the keys of a map, and the name of an
     * environment variable has no dash. Of two spellings the first wins, because its source has precedence.
     */
    Map<String, String> settingsByKey(Environment environment) {
        Map<String, String> byKey = new LinkedHashMap<>();
        Optional.ofNullable(peers).ifPresent(list -> byKey.put("form.peers", String.join(",", list)));
        Optional.ofNullable(self).ifPresent(name -> byKey.put("form.self", name));
        Optional.ofNullable(secretFile)
                .map(file -> PropertyPaths.of("concordat.member.secret-file", file))
                .ifPresent(file -> byKey.put("form.secret-file", file.toString()));
        settings.forEach((spelling, value) -> {
            String whole = ELEMENT.matcher(spelling).replaceFirst("");
            String key = key(whole);
            byKey.computeIfAbsent(
                    key, same -> whole.equals(spelling) ? inOwnUnits(key, value) : joined(whole, environment));
        });
        return byKey;
    }

    /** The map has the elements of all sources, but a list in one source replaces that of the next. */
    private static String joined(String spelling, Environment environment) {
        var name = ConfigurationPropertyName.adapt("concordat.member.settings." + spelling, '.');
        return String.join(
                ",",
                Binder.get(environment)
                        .bind(name, Bindable.listOf(String.class))
                        .orElse(List.of()));
    }

    /** Spring also writes a duration as {@code PT1S}, or as milliseconds without a unit. */
    private static String inOwnUnits(String key, String value) {
        boolean duration = ConfigKeys.all().stream()
                .anyMatch(known -> known.name().equals(key) && known.kind() == ConfigKey.Kind.DURATION);
        if (!duration || !value.strip().matches("\\d+|[pP].*")) {
            return value;
        }
        try {
            long nanos = DurationStyle.detectAndParse(value.strip()).toNanos();
            return nanos % 1_000_000 == 0 ? nanos / 1_000_000 + "ms" : nanos + "ns";
        } catch (IllegalArgumentException | ArithmeticException e) {
            return value; // The node refuses it, with the key and its bounds.
        }
    }

    static String key(String spelling) {
        return ConfigKeys.all().stream()
                .map(ConfigKey::name)
                .filter(name -> withoutSeparators(name).equalsIgnoreCase(withoutSeparators(spelling)))
                .findFirst()
                .orElse(spelling);
    }

    private static String withoutSeparators(String name) {
        return name.replaceAll("[-._]", "");
    }

    Path home() {
        if (directory == null || directory.isBlank()) {
            throw new IllegalArgumentException("concordat.member.directory is empty: name the directory of this member,"
                    + " such as DIR/node-1 after `concordat init DIR`, or an empty one with concordat.member.peers");
        }
        return PropertyPaths.of("concordat.member.directory", directory);
    }
}
