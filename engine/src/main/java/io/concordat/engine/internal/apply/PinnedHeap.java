package io.concordat.engine.internal.apply;

import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.ReaderView;
import io.concordat.engine.internal.state.FrozenState;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Bounds the heap that only the views of a group's queries keep alive. The bytes that commands overwrite are known for
 * free, but overstate it: a view keeps one value of a hot key, however often that is written. So they only decide when
 * the views are measured. Confined to the applying loop.
 */
final class PinnedHeap {
    /** Even a full group among a thousand others must be able to answer beside its writes. */
    private static final long LEAST_BYTES = 1 << 20;
    /** At least this part of the bound is written between two measurements, so that the writes pay for them. */
    private static final int STEPS = 8;

    private final FrozenRoom room;
    private final LongSupplier ofSnapshot;
    private long measured;
    private long overwrittenBefore;

    /** {@code ofSnapshot}: the part of the room that an unfinished snapshot takes. */
    PinnedHeap(FrozenRoom room, LongSupplier ofSnapshot) {
        this.room = room;
        this.ofSnapshot = ofSnapshot;
    }

    /** No older view than one of the present state is open. */
    void reset(GroupMachine machine) {
        measured = 0;
        overwrittenBefore = machine.overwrittenBytes();
    }

    /** Returns the index up to which views must be closed, or -1 if all fit. Call it after each batch. */
    long evictThrough(GroupMachine machine, Supplier<List<ReaderView>> oldestFirst) {
        long bound = bound(machine);
        // New keys overwrite little, but lower the bound.
        if (measured <= bound
                && machine.overwrittenBytes() - overwrittenBefore <= Math.max(bound - measured, bound / STEPS)) {
            return -1;
        }
        reset(machine);
        List<ReaderView> views = oldestFirst.get();
        FrozenState later = machine.keyed();
        for (int i = views.size() - 1; i >= 0; i--) {
            FrozenState heap = views.get(i).heap();
            if (heap != null) {
                long with = measured + heap.heapBytesBeyond(later);
                if (with > bound) {
                    return views.get(i).index;
                }
                measured = with;
                later = heap;
            }
        }
        return -1;
    }

    /** The snapshot's part is overstated for hot keys too, so it takes at most half. */
    private long bound(GroupMachine machine) {
        long whole = room.bytes(machine.stateBytes());
        return Math.max(LEAST_BYTES, whole - Math.min(ofSnapshot.getAsLong(), whole / 2));
    }
}
