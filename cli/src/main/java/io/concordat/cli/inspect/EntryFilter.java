package io.concordat.cli.inspect;

import io.concordat.bytes.Bytes;
import io.concordat.cli.internal.search.KeyMatch;
import io.concordat.cli.internal.search.KeySearch;
import io.concordat.cli.internal.search.SearchTerm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
            description = "Print the entries with this key: a text, number, UUID or date, components of a record such"
                    + " as contract,2, or hex if it is shown as hex.")
    private @Nullable String key;

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "Print the entries whose keys begin with this text, hex or these components.")
    private @Nullable String prefix;

    @Option(
            names = "--grep",
            paramLabel = "TEXT",
            description = "Print the entries whose key or value contains this text, UUID, number, date or FIELD=VALUE.")
    private @Nullable String text;

    @Option(
            names = {"-i", "--ignore-case"},
            description = "Ignore case in --map, --key, --prefix and --grep.")
    private boolean ignoreCase;

    private final List<KeySearch> keySearches = new ArrayList<>();
    private @Nullable KeySearch textInKey;
    private @Nullable SearchTerm textInValue;

    /** Call it once all options are set. */
    void prepare() {
        if (key != null) {
            keySearches.add(new KeySearch(key, KeyMatch.COMPONENTS, ignoreCase));
        }
        if (prefix != null) {
            keySearches.add(new KeySearch(prefix, KeyMatch.PREFIX, ignoreCase));
        }
        if (text != null) {
            textInKey = new KeySearch(text, KeyMatch.PART, ignoreCase);
            textInValue = new SearchTerm(text, ignoreCase);
        }
    }

    boolean wantsEntries() {
        return all || map != null || searches();
    }

    boolean searches() {
        return key != null || prefix != null || text != null;
    }

    boolean dependsOnCase() {
        return !ignoreCase && searches();
    }

    boolean namesMap() {
        return map != null;
    }

    boolean admitsMap(String name) {
        return map == null || (ignoreCase ? map.equalsIgnoreCase(name) : map.equals(name));
    }

    boolean admitsKey(Object shown, @Nullable Object decoded) {
        return keySearches.stream().allMatch(search -> search.matches(shown, decoded));
    }

    /** Both maps have the fields {@code key} and {@code value}, as far as they could be read. */
    boolean admitsContent(Bytes value, Map<String, Object> shown, Map<String, ?> decoded) {
        return textInKey == null
                || textInValue == null
                || textInKey.matches(shown.getOrDefault("key", ""), decoded.get("key"))
                || ShownBytes.contains(textInValue, value, shown.get("value"), decoded.get("value"));
    }
}
