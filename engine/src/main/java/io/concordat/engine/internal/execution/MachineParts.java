package io.concordat.engine.internal.execution;

import io.concordat.api.KeyedState;
import io.concordat.api.internal.PartValues;
import io.concordat.api.internal.Schema;
import io.concordat.api.internal.StatePlace;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.engine.internal.state.store.StoreState;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The indexes and stored values of an opened machine, by ids that every machine of its group gives them, in the heap
 * and on disk. Only the thread that calls that machine may use them.
 */
public final class MachineParts {
    private final Schema schema;

    MachineParts(Schema schema) {
        this.schema = schema;
    }

    public Map<String, Schema.DrivenIndex> indexes() {
        return byId(
                schema.declaredIndexes(),
                each -> idOf("index", each.index().shortName(), each.index().entries()));
    }

    Bytes heapPrefix() {
        return schema.heapPrefix();
    }

    public boolean hasFamilies() {
        return !schema.families().isEmpty();
    }

    /** It reads the state. */
    public Map<String, PartValues> values() {
        return byId(
                PartValues.of(schema),
                each -> idOf(
                        each.values().kind(),
                        each.values().name(),
                        each.values().entries()));
    }

    /** The formats that are known, as in {@link DeclaredIndex#format}. It calls the program's codecs. */
    public Map<String, List<?>> formats() {
        Map<String, List<?>> formats = new TreeMap<>();
        indexes().forEach((id, each) -> {
            formats.compute(id, (same, none) -> each.index().format());
            formats.compute(entriesOf(id), (same, none) -> each.index().formatOfEntries());
        });
        values().forEach((id, each) ->
                formats.compute(id, (same, none) -> each.values().format()));
        return formats;
    }

    /** The name under which {@link #formats} has that of an index's entries. */
    public static String entriesOf(String index) {
        return "entries of " + index;
    }

    /** What the keys of {@code part} begin with among those of its machine. Null behind a program's own wrapper. */
    public static @Nullable Bytes prefixOf(KeyedState part) {
        StatePlace place = StatePlace.of(part);
        int shared = GroupEntries.MACHINE_SCOPE.length();
        if (place.root() instanceof MerkleState) {
            return place.prefix().slice(shared, place.prefix().length() - shared);
        }
        return place.root() instanceof StoreState ? place.prefix() : null;
    }

    private static String idOf(String kind, String name, KeyedState entries) {
        Bytes prefix = prefixOf(entries);
        return kind + " " + (prefix == null ? "?" : prefix.toHex()) + " " + name;
    }

    private static <T> Map<String, T> byId(Collection<T> parts, Function<T, String> idOf) {
        Map<String, T> named = new LinkedHashMap<>();
        for (T part : parts) {
            String id = idOf.apply(part);
            // The heap, a store and a program's wrappers may have equal prefixes.
            while (named.putIfAbsent(id, part) != null) {
                id += "\0";
            }
        }
        return named;
    }
}
