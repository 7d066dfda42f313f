package io.concordat.engine.internal.replica;

import io.concordat.batch.LogEntry;
import io.concordat.config.Membership;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.MachineFailure;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.SnapshotSchedule;
import io.concordat.engine.internal.snapshot.SnapshotSchedule.Pace;
import io.concordat.engine.internal.snapshot.SnapshotWriter;
import io.concordat.engine.internal.snapshot.SnapshotWriter.WriteJob;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogWrite.LogTail;
import java.util.function.Consumer;

/**
 * Takes a snapshot where one is due or requested, unless the previous one is still being written. Confined to the
 * applying loop.
 */
final class DueSnapshots {
    private final SnapshotSchedule schedule;
    final SnapshotWriter writer;
    private final Membership genesis;
    private final boolean used;
    private final int stride;
    private final Consumer<Event> ended;
    final ViewThread views;
    private LogTail last = LogTail.EMPTY;
    private long requestedAt;
    /** The newest snapshot lacks writes that {@code open} has made, so another member must not start from it. */
    private boolean outdated;

    private volatile boolean ownStructure;

    /** {@code ended} gets the outcome of each snapshot, on any thread. */
    DueSnapshots(ReplicaContext context, Consumer<Event> ended) {
        HostSetup setup = context.setup();
        this.stride = setup.protocol().snapshotStride(setup.settings());
        this.schedule = new SnapshotSchedule(setup.settings(), stride, Pace.NONE);
        this.views = new ViewThread(context, "snapshot");
        this.writer = new SnapshotWriter(
                context.store(),
                task -> (ownStructure ? views : context.pool()).execute(task),
                context.readLoop(),
                setup.runtime().clock(),
                setup.settings(),
                ended);
        this.genesis = setup.genesis().withoutClients();
        this.used = setup.protocol().compacts();
        this.ended = ended;
    }

    private void refuse(String reason) {
        ended.accept(new Event.SnapshotRefused(reason));
    }

    /** {@code machine} has just executed {@code entry}. */
    void executed(LogEntry entry, GroupMachine machine) {
        writer.overwritten(machine.takeOverwrittenBytes());
        last = new LogTail(entry.term(), entry.index(), entry.hash());
        boolean due = schedule.executed(entry) || (outdated && entry.index() % stride == 0);
        boolean requested = entry.index() == requestedAt;
        if (requested && !writer.ready(true)) {
            refuse("the previous snapshot is still being written, or none can be");
        } else if (requested || (due && used && writer.ready(false))) {
            take(machine);
        }
    }

    /** Takes a snapshot after the entry at {@code index}. */
    void takeAt(long index) {
        if (index <= last.index()) {
            refuse("its index has passed");
        } else {
            requestedAt = index;
        }
    }

    /** Takes a snapshot or refuses it; returns false while the previous one is being written. */
    boolean takeNow(GroupMachine machine) {
        if (!used) {
            refuse("the protocol makes no use of snapshots");
        } else if (writer.hasStopped()) {
            refuse("the node is stopping");
        } else if (last.index() == 0) {
            refuse("nothing has been executed yet");
        } else if (writer.ready(true)) {
            take(machine);
        } else {
            return false;
        }
        return true;
    }

    private void take(GroupMachine machine) {
        FrozenGroup frozen;
        try {
            frozen = machine.freeze();
        } catch (MachineFailure e) {
            refuse(String.valueOf(e.getMessage()));
            return;
        }
        ownStructure = frozen.own() != null;
        outdated = false;
        Membership known = machine.membership();
        writer.take(
                frozen.guardedBy(views.calls()),
                new WriteJob.Metadata(last.term(), last.hash(), known == null ? genesis : known, schedule.pace()));
    }

    void breakOff() {
        writer.breakOff();
    }

    /** Any thread. */
    void stop() {
        writer.stop();
        views.stop();
    }

    void restored(Manifest from, boolean changedByOpen) {
        outdated = changedByOpen;
        last = from.id().position();
        schedule.restored(from.pace());
    }
}
