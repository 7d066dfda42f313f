package io.concordat.engine.internal.diagnosis;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Finds the parts of a stored format that another format does not read. Types are paired by their place in the value,
 * because a new version often has records with other names, and because several records may have equal components.
 */
final class UnreadParts {
    private static final String ROOT = "(value)";

    private final SortedMap<String, String> stored;
    private final SortedMap<String, String> read;
    private final Set<List<String>> compared = new HashSet<>();
    private final SortedSet<String> unread = new TreeSet<>();

    private UnreadParts(SortedMap<String, String> stored, SortedMap<String, String> read) {
        this.stored = stored;
        this.read = read;
    }

    /** Both formats are from {@code Codec.describeFormat}. Without a root, parts are paired by their whole names. */
    static SortedSet<String> of(SortedMap<String, String> stored, SortedMap<String, String> read) {
        UnreadParts parts = new UnreadParts(stored, read);
        Set<String> roots = stored.containsKey(ROOT) ? Set.of(ROOT) : stored.keySet();
        roots.forEach(root -> parts.compareParts(root, root));
        return parts.unread;
    }

    private void compareParts(String part, String successor) {
        String description = read.get(successor);
        if (description == null) {
            unread.add(part);
        } else if (!description.equals("ignored")) {
            List<String> before = typesIn(stored.getOrDefault(part, ""));
            List<String> now = typesIn(description);
            // From the end, where the elements of both a List<T> and a T[] stand.
            for (int i = 1; i <= Math.min(before.size(), now.size()); i++) {
                compareTypes(before.get(before.size() - i), now.get(now.size() - i));
            }
        }
    }

    private void compareTypes(String type, String successor) {
        if (compared.add(List.of(type, successor))) {
            stored.keySet().stream()
                    .filter(part -> part.startsWith(type + "."))
                    .forEach(part -> compareParts(part, successor + part.substring(type.length())));
        }
    }

    /** The words of a description such as {@code alias Map<Kind, Job>}. One that names no record has no parts. */
    private static List<String> typesIn(String description) {
        return List.of(description.split("[<>\\[\\], ]+"));
    }
}
