package io.concordat.engine.internal.group.prepare;

import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** One scan of a part of the state, which can also look at single keys again after they have changed. */
interface Check {
    /** For the operator, as in "reads the map 'orders'". */
    String work();

    KeyedState entries();

    /** Throws {@link UnfitData}. */
    void visit(Bytes key, Bytes value);

    /**
     * Visits at most {@code most} entries, and asks after each whether it {@code goesOn}. Returns the key from which to
     * continue, or null at the end.
     */
    default @Nullable Bytes scan(Bytes from, int most, BooleanSupplier goesOn) {
        List<Bytes> stop = new ArrayList<>(1);
        int[] left = {most};
        entries().scan(KeyRange.all().from(from).limit(most), (key, value) -> {
            visit(key, value);
            if (!goesOn.getAsBoolean() || --left[0] == 0) {
                stop.add(KeyRange.all().after(key).start());
            }
            return stop.isEmpty();
        });
        return stop.isEmpty() ? null : stop.get(0);
    }

    /**
     * Called on the check of the round before, for a key that has changed since. Returns the entry of an index that
     * the key stood for then, with its row, because that entry may have to go.
     * Null if there was none.
     */
    default Map.@Nullable Entry<Bytes, Bytes> formerEntry(Bytes key) {
        return null;
    }

    /**
     * A key has changed, or has gone, since the round before.
     *
     * @param former what {@link #formerEntry} has returned in that round
     * @param scanned whether the scan has passed this key
     */
    default void changed(Bytes key, Map.@Nullable Entry<Bytes, Bytes> former, boolean scanned) {
        Bytes value = entries().get(key);
        if (value != null) {
            visit(key, value);
        }
    }

    /** Throws {@link UnfitData} if a value that was read earlier is now read in another way. */
    default void readSampleAgain() {}
}
