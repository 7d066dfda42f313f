package io.concordat.engine.internal.handover;

import io.concordat.change.internal.EpochHistory;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.SnapshotMark;
import java.util.List;

/**
 * The fetched snapshot with which a member enters an epoch: its base, or a later one.
 *
 * @param proof the records that the protocol keeps beside a snapshot within its epoch; none for the base
 */
public record EntrySnapshot(SnapshotMark mark, List<RecordOp.Put> proof) {

    /** Whether a member can enter the newest epoch with a later snapshot, so that nobody needs its base for that. */
    public static boolean mayBeLater(EpochHistory history) {
        return history.epoch() > 0 && history.configuration() != null;
    }
}
