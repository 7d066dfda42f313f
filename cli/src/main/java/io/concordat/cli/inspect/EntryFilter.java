package io.concordat.cli.inspect;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that choose among the entries of a state. */
final class EntryFilter {
    @Option(names = "--entries", description = "Print the entries of all maps, instead of their sizes.")
    private boolean all;

    @Option(names = "--map", paramLabel = "NAME", description = "Print the entries of this map.")
    private @Nullable String map;

    @Option(names = "--key", paramLabel = "KEY", description = "Print the entries with this key, as text or hex.")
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
        String text = String.valueOf(shown instanceof Map<?, ?> binary ? binary.get("hex") : shown);
        return (key == null || key.equals(text)) && (prefix == null || text.startsWith(prefix));
    }
}
