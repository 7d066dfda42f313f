package io.concordat.engine.internal.execution.schema;

import io.concordat.api.Codec;
import io.concordat.api.internal.LayoutFormat;
import io.concordat.bytes.Bytes;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A map, a queue of timers or a piece of another part, as one version of a machine has created it.
 *
 * @param keys as in {@link Codec#describeFormat}, like {@code values}
 * @param mayGo whether it is empty, and its name is computed, as with a map for each customer
 * @param version as in {@code Schema.Part}
 */
public record StoredPart(
        String kind,
        String name,
        Place place,
        SortedMap<String, String> keys,
        SortedMap<String, String> values,
        boolean mayGo,
        String version) {
    private static final SortedMap<String, String> TEXT =
            Collections.unmodifiableSortedMap(new TreeMap<>(Map.of("(value)", "plain text")));

    public enum Home {
        HEAP,
        STORE,
        /** The entries move from one to the other, or lie behind a wrapper of the program. */
        EITHER
    }

    public record Place(Home home, Bytes prefix) {}

    /** Empty if it is unknown. */
    @SuppressWarnings("ReferenceEquality") // Other codecs of text may write other bytes.
    public static SortedMap<String, String> formatOf(@Nullable Codec<?> codec) {
        return codec == null ? Collections.emptySortedMap() : codec == Codec.UTF8 ? TEXT : codec.describeFormat();
    }

    /** Whether one of these has its name, and a scope that contains it. */
    boolean isAmong(List<StoredPart> declared) {
        return declared.stream().anyMatch(each -> each.name.equals(name) && liesWithin(each.place.prefix));
    }

    boolean isConvertedBy(List<StoredPart> declared) {
        return isAmong(
                declared.stream().filter(each -> each.version.equals(version)).toList());
    }

    private boolean liesWithin(Bytes scope) {
        return scope.length() <= place.prefix.length()
                && place.prefix.slice(0, scope.length()).equals(scope);
    }

    boolean hasFormat() {
        return !keys.isEmpty() || !values.isEmpty();
    }

    boolean sharesHomeWith(StoredPart other) {
        return place.home == other.place.home || place.home == Home.EITHER || other.place.home == Home.EITHER;
    }

    /** What this part may write, and {@code reader} does not read. */
    SortedSet<String> unreadBy(StoredPart reader) {
        SortedSet<String> unread = new TreeSet<>();
        if (!reader.keys.isEmpty() && !reader.keys.equals(keys)) {
            UnreadParts.of(keys, reader.keys).forEach(part -> unread.add("key " + part));
            // A key is looked up by its bytes, so a codec of values must not even add a component.
            if (!keys.isEmpty() && reader.keys.keySet().stream().noneMatch(LayoutFormat::isPart)) {
                reader.keys.keySet().stream()
                        .filter(part -> !keys.containsKey(part))
                        .forEach(part -> unread.add("key without " + part));
            }
        }
        if (!reader.values.isEmpty() && !reader.values.equals(values)) {
            unread.addAll(UnreadParts.of(values, reader.values));
        }
        return unread;
    }

    @Override
    public String toString() {
        return "the " + kind + " '" + name + "'";
    }
}
