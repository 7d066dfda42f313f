package io.concordat.engine.internal.log;

import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.internal.log.RecordFormat.StoredHardState;
import io.concordat.engine.internal.log.Watermark.OwnIncarnations;
import io.concordat.engine.internal.log.Watermark.Owner;
import io.concordat.engine.internal.log.disk.Completion.Awaited;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.SnapshotMark;
import java.util.ArrayList;
import java.util.List;

/** Writes the log of a member of a restored cluster: it has just entered an epoch, and was stopped cleanly. */
public final class RestoredLog {
    private RestoredLog() {}

    /** {@code base} is durable on {@code disk}, which holds no record of the group yet. Blocks. */
    public static void write(Disk disk, int self, EpochHistory history, SnapshotMark base) throws StorageException {
        Owner owner = new Owner(history.cluster(), history.group(), self);
        List<RecordOp> ops = new ArrayList<>(EpochRecords.beginAfter(base, history.epoch()));
        ops.addAll(EpochRecords.enter(history, 0));
        List<KeyValueStore.Change> changes = new ArrayList<>();
        for (RecordOp op : ops) {
            if (op instanceof RecordOp.Put put) {
                changes.add(RecordLog.put(history.group(), put));
            }
        }
        changes.add(RecordLog.put(new StoredHardState(owner, HardState.INITIAL, 0).toRecord()));
        Awaited written = new Awaited();
        disk.store().write(changes, written);
        written.await("writing a restored log");

        WatermarkSlots slots = WatermarkSlots.open(disk, owner);
        slots.logIsIn(history, 0);
        slots.start(OwnIncarnations.NONE, HardState.INITIAL, EpochRecords.firstPosition(history), null, false);
        slots.closed();
        slots.writeSynced();
    }
}
