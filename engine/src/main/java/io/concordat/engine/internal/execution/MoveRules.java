package io.concordat.engine.internal.execution;

import io.concordat.api.View;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.machine.internal.DiskMove;
import io.concordat.machine.internal.MoveTarget;
import org.jspecify.annotations.Nullable;

/** When a group may begin or cease to use {@code onDisk}. Refusals are {@link IllegalArgumentException}. */
final class MoveRules {
    private MoveRules() {}

    /** Earlier revisions have other rules for undoing and freezing a store, so the machine could behave differently. */
    static void checkRevision(MoveTarget.@Nullable Opened move, int revision) {
        if (move != null && revision < Revisions.ON_DISK) {
            throw new IllegalArgumentException("onDisk needs engine revision " + Revisions.ON_DISK + ", not " + revision
                    + ": run `concordat upgrade` without that machine first");
        }
    }

    /**
     * For a new version with a store, while it can still be refused. At a handover, a refusal would stop all members.
     *
     * @param move null if the new version opens its store itself
     * @param heap the machine's part of the keyed state
     * @param hadStore whether the version before it had a store
     */
    static void checkSuccessor(MoveTarget.@Nullable Opened move, View heap, boolean hadStore) {
        if (move == null) {
            if (hadStore && DiskMove.isUnderWay(heap)) {
                throw new IllegalArgumentException("the move to disk is not complete, so a machine that opens the"
                        + " store itself would miss entries. Host it with onDisk, or wait until disk.unmoved is 0");
            }
        } else if (hadStore && move.inHeap() > 0 && !move.underWay()) {
            throw new IllegalArgumentException("the present version opens its store itself, and " + move.inHeap()
                    + " entries remain in the heap. onDisk would merge them with the store, which can delete messages"
                    + " and revive deleted keys. Move or remove them by commands first: see " + LeftEntries.BY_HAND);
        } else if (!hadStore && move.underWay()) {
            throw new IllegalArgumentException("the state has keys that begin with the byte 128 and 'disk.concordat/',"
                    + " which onDisk needs for itself: remove them first");
        } else if (move.writtenBytes() > DiskMove.MAX_OPEN_BYTES / 2) {
            throw new IllegalArgumentException(DiskMove.OPEN_RULE);
        }
    }
}
