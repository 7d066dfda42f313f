package io.concordat.engine.internal.execution.schema;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A type in the description of a format, such as {@code Map<String, Job[]>}. An array counts as a list. */
record DescribedType(String name, List<DescribedType> arguments) {
    /** Each of these types has the bytes of another. */
    private static final Map<String, String> SYNONYMS = Map.ofEntries(
            Map.entry("Boolean", "boolean"),
            Map.entry("Character", "char"),
            Map.entry("Byte", "byte"),
            Map.entry("Short", "short"),
            Map.entry("Integer", "int"),
            Map.entry("Long", "long"),
            Map.entry("Float", "float"),
            Map.entry("Double", "double"),
            Map.entry("byte[]", "Bytes"),
            Map.entry("char[]", "String"),
            Map.entry("OptionalInt", "Optional<int>"),
            Map.entry("OptionalLong", "Optional<long>"),
            Map.entry("OptionalDouble", "Optional<double>"));

    /** In each list, a type reads all values of those before it. */
    private static final Set<List<String>> WIDENINGS = Set.of(
            List.of("byte", "short", "int", "long", "BigInteger", "BigDecimal"),
            List.of("float", "double"),
            List.of("Set", "List", "Collection"));

    static DescribedType parse(String description) {
        String text = SYNONYMS.getOrDefault(description, description);
        if (text.endsWith("[]")) {
            return new DescribedType("List", List.of(parse(text.substring(0, text.length() - 2))));
        }
        int open = text.indexOf('<');
        if (open < 0) {
            return new DescribedType(text, List.of());
        }
        List<DescribedType> arguments = new ArrayList<>();
        int depth = 0;
        int from = open + 1;
        for (int at = from; at < text.length(); at++) {
            char next = text.charAt(at);
            if (depth == 0 && (next == ',' || next == '>')) {
                arguments.add(parse(text.substring(from, at).strip()));
                from = at + 1;
            } else if (next == '<' || next == '>') {
                depth += next == '<' ? 1 : -1;
            }
        }
        return new DescribedType(text.substring(0, open), arguments);
    }

    /** Judges by the names alone, without the arguments. */
    boolean reads(DescribedType stored) {
        String from = stored.family();
        String to = family();
        return from.equals(to)
                || WIDENINGS.stream()
                        .anyMatch(order -> order.contains(from) && order.indexOf(from) < order.indexOf(to));
    }

    /** The implementations of a collection read each other's bytes. */
    private String family() {
        return name.replaceFirst("#\\d+$", "")
                .replaceFirst("^(Array|Linked|Hash|Tree|Sorted|Navigable|Enum)+(?=(List|Set|Map)$)", "");
    }
}
