package io.concordat.engine.internal.group;

import io.concordat.change.internal.EpochHistory;
import io.concordat.config.Membership;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.execution.Restoration;
import io.concordat.engine.internal.handover.EntrySnapshot;
import io.concordat.engine.internal.snapshot.LoadedSnapshot;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.SnapshotSchedule.Pace;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.engine.internal.snapshot.SnapshotWriter;
import io.concordat.engine.internal.snapshot.SnapshotWriter.WriteJob;
import io.concordat.protocol.LogWrite.LogTail;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/**
 * The base of a new group whose log begins above a floor. It is what the restore of an empty group would give, so
 * indexes and fences continue above those of an earlier group with its name. Each member writes the same one.
 */
final class FirstSnapshot {
    private FirstSnapshot() {}

    /** {@code first} ends with the group's first epoch, and has its configuration. Blocks. */
    static EntrySnapshot write(SnapshotStore store, EpochHistory first) throws IOException {
        LogTail boundary = first.boundary(first.epoch());
        Manifest base = store.base(boundary);
        if (base == null || !LoadedSnapshot.keepOrCondemn(store, base)) {
            Membership before = first.roster(first.epoch() - 1).membership(first.epoch() - 1);
            FrozenGroup empty = Restoration.ofNewGroup(first, Objects.requireNonNull(first.configuration()));
            base = SnapshotWriter.writeNow(store, empty, new WriteJob.Metadata(0, boundary.hash(), before, Pace.NONE));
        }
        return new EntrySnapshot(base.mark(), List.of());
    }
}
