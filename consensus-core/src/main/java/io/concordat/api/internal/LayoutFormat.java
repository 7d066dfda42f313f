package io.concordat.api.internal;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Describes bytes that contain no names, such as those of keys, for {@code Codec.describeFormat}. One part lists the
 * types. The others give the position of each name, which tells a harmless renaming from a change of order.
 */
public final class LayoutFormat {
    private static final String TYPES = "(layout)";

    private static final String COMPONENT = "component ";

    private LayoutFormat() {}

    public static String component(int position) {
        return COMPONENT + position;
    }

    public static SortedMap<String, String> of(String types, Map<String, String> positions) {
        SortedMap<String, String> parts = new TreeMap<>(Map.of(TYPES, types));
        positions.forEach((name, position) -> parts.put(TYPES + " " + name, position));
        return Collections.unmodifiableSortedMap(parts);
    }

    /** Empty unless {@code format} is such a layout. No renaming changes it. */
    public static String typesIn(Map<String, String> format) {
        return format.getOrDefault(TYPES, "");
    }

    public static boolean isPart(String part) {
        return part.startsWith(TYPES);
    }

    /**
     * Whether {@code format} has the stored part unchanged, or has only renamed it. The list of types already shows a
     * missing component, but not a missing constant.
     */
    public static boolean keeps(Map<String, String> format, String part, String description) {
        return (format.containsKey(part) || part.equals(TYPES))
                ? description.equals(format.get(part))
                : (description.startsWith(COMPONENT) || format.containsValue(description));
    }
}
