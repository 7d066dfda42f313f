package io.concordat.engine.internal.execution.diagnosis;

import java.util.SortedMap;

/**
 * The format of one subject, such as the requests of a machine or the keys of one map.
 *
 * @param parts as in {@code Codec.describeFormat}; empty if the codec does not describe them
 */
record StoredFormat(String subject, SortedMap<String, String> parts) {
    static final String KEY = "key of ";
    private static final String MAP = "map '";

    static StoredFormat ofValues(String map, SortedMap<String, String> parts) {
        return new StoredFormat(MAP + map + "'", parts);
    }

    static StoredFormat ofKeys(String map, SortedMap<String, String> parts) {
        return new StoredFormat(KEY + MAP + map + "'", parts);
    }

    boolean isOfValues() {
        return subject.startsWith(MAP);
    }

    /** Whether two of its types have the same simple name. */
    boolean hasNamesakes() {
        return parts.keySet().stream().anyMatch(part -> part.contains("#"));
    }
}
