package io.concordat.engine.internal.execution.schema;

import io.concordat.api.internal.LayoutFormat;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds the parts of a stored format that another format does not read. Types are paired by their place in the value,
 * because a new version often has records with other names, and because several records may have equal components.
 */
public final class UnreadParts {
    public static final String WRITTEN_AS = "(written as)";

    /** Ends the part that holds the name which a member of a sealed interface writes before its value. */
    public static final String NAME = ".(name)";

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
    public static SortedSet<String> of(SortedMap<String, String> stored, SortedMap<String, String> read) {
        UnreadParts parts = new UnreadParts(stored, read);
        Set<String> roots = stored.containsKey(ROOT) ? Set.of(ROOT) : stored.keySet();
        roots.forEach(root -> parts.compareParts(root, root));
        return parts.unread;
    }

    private void compareParts(String part, String successor) {
        String before = stored.getOrDefault(part, "");
        String now = read.get(successor);
        boolean readable = LayoutFormat.isPart(part)
                ? LayoutFormat.keeps(read, part, before)
                : now != null && isReadable(before, now);
        if (!readable) {
            unread.add(now == null ? part : part + " (was " + before + ", is " + now + ")");
        }
    }

    private boolean isReadable(String before, String now) {
        if (before.equals("ignored") || now.equals("ignored")) {
            // Older values may still hold a removed component, so its name cannot be used again.
            return now.equals("ignored");
        }
        if (isConstant(before) || isConstant(now)) {
            // Values hold the name of a constant, so its position may change.
            return Stream.of(before, now).allMatch(each -> each.matches("(constant|alias) .*"));
        }
        return compareTypes(typeIn(before), typeIn(now));
    }

    /** False if the types themselves do not fit. A type that has parts is judged by those. */
    private boolean compareTypes(DescribedType type, DescribedType successor) {
        List<String> parts = stored.keySet().stream()
                .filter(part -> part.startsWith(type.name() + ".") && !part.endsWith(NAME))
                .toList();
        if (compared.add(List.of(type.name(), successor.name()))) {
            compareNames(type.name(), successor.name());
            for (String part : parts) {
                if (isConstant(stored.getOrDefault(part.replace(WRITTEN_AS, ""), ""))) {
                    compareConstant(part.replace(WRITTEN_AS, ""), successor.name());
                } else {
                    compareParts(
                            part, successor.name() + part.substring(type.name().length()));
                }
            }
        }
        boolean fits = !parts.isEmpty() || successor.reads(type);
        for (int i = 0;
                fits
                        && i
                                < Math.min(
                                        type.arguments().size(),
                                        successor.arguments().size());
                i++) {
            fits = compareTypes(type.arguments().get(i), successor.arguments().get(i));
        }
        return fits;
    }

    /** A type reads its old values after it has joined or left a sealed interface, but not under another name. */
    private void compareNames(String type, String successor) {
        String before = stored.get(type + NAME);
        String now = read.getOrDefault(successor + NAME, successor.replaceFirst("#\\d+$", ""));
        if (before != null && !before.equals(now)) {
            unread.add(type + NAME + " (was " + before + ", is " + now + ")");
        }
    }

    /** Constants are paired by what is stored, which annotations can set apart from their names. */
    private void compareConstant(String part, String successorType) {
        String written = written(stored, part);
        if (read.entrySet().stream()
                .filter(each -> each.getKey().startsWith(successorType + "."))
                .filter(each -> each.getValue().matches("(constant|alias) .*|ignored"))
                .noneMatch(each -> written(read, each.getKey()).equals(written))) {
            unread.add(stored.containsKey(part + WRITTEN_AS) ? part + WRITTEN_AS : part);
        }
    }

    private static String written(SortedMap<String, String> format, String constant) {
        return format.getOrDefault(constant + WRITTEN_AS, '"' + constant.substring(constant.indexOf('.') + 1) + '"');
    }

    private static boolean isConstant(String description) {
        return description.startsWith("constant ");
    }

    private static DescribedType typeIn(String description) {
        return DescribedType.parse(description.replaceFirst("^(alias|case) ", ""));
    }
}
