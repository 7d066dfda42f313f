package io.concordat.cli.inspect;

import io.concordat.bytes.Bytes;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that choose among the entries of a state. */
final class EntryFilter {
    @Option(names = "--entries", description = "Print the entries of all maps, instead of their sizes.")
    private boolean all;

    @Option(names = "--map", paramLabel = "NAME", description = "Print the entries of this map.")
    private @Nullable String map;

    @Option(
            names = "--key",
            paramLabel = "KEY",
            description = "Print the entries with this key: text, or hex if it is shown as hex.")
    private @Nullable String key;

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "Print the entries whose keys begin with this text or hex.")
    private @Nullable String prefix;

    boolean wantsEntries() {
        return all || map != null || key != null || prefix != null;
    }

    boolean admitsMap(String name) {
        return map == null || map.equals(name);
    }

    boolean admitsKey(Object shown) {
        return matches(shown, key, String::equals) && matches(shown, prefix, String::startsWith);
    }

    /** A binary key may begin with text. A text is never compared as hex, or the prefix 3 would match all digits. */
    private static boolean matches(Object shown, @Nullable String wanted, BiPredicate<String, String> comparison) {
        if (wanted == null) {
            return true;
        }
        if (shown instanceof Map<?, ?> binary && binary.get("hex") instanceof String hex) {
            return comparison.test(hex, wanted.toLowerCase(Locale.ROOT))
                    || comparison.test(hex, Bytes.utf8(wanted).toHex());
        }
        return comparison.test(shown.toString(), wanted);
    }
}
