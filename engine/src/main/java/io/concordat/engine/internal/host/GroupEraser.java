package io.concordat.engine.internal.host;

import io.concordat.api.DurableStore;
import io.concordat.api.StateMachine;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.execution.MachineCalls;
import io.concordat.engine.internal.execution.MachineFailure;
import io.concordat.engine.internal.execution.MachineSource;
import io.concordat.engine.internal.handover.EpochHost;
import io.concordat.engine.internal.log.EpochRecords;
import io.concordat.engine.internal.log.StoredGroups;
import io.concordat.engine.internal.log.disk.SnapshotFolder;
import io.concordat.engine.internal.snapshot.StoreCheckpoints;
import io.concordat.engine.internal.snapshot.StoreTraces;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Deletes what a removed group has stored: its durable store, then its log, then its snapshots and its watermark. The
 * log goes after the store because it names the group's type. No step is recorded: each start erases whatever it finds
 * of a removed group, so a failure or a crash only delays the rest. A store that {@linkplain StoreTraces another log}
 * has used stays, with all files of its group.
 */
final class GroupEraser {
    private static final Logger LOG = Logs.of(GroupEraser.class);

    private final HostSetup host;
    private final EpochHost epochs;

    GroupEraser(HostSetup host, EpochHost epochs) {
        this.host = host;
        this.epochs = epochs;
    }

    /** The groups of which the disk has anything. Blocks. */
    SortedSet<Integer> stored() throws IOException {
        SortedSet<Integer> found = new TreeSet<>(host.disk().groups());
        found.addAll(StoredGroups.in(host.disk().store()));
        return found;
    }

    /** A configuration with a stored group, if the node still has one. Blocks. */
    Configuration lastWith(int group) throws IOException {
        Configuration last = EpochRecords.newestWith(host.disk(), group, group);
        last = last == null ? EpochRecords.newestWith(host.disk(), 0, group) : last;
        return last == null ? epochs.first() : last;
    }

    /** Before any log is opened. Blocks. */
    void eraseAtStart(int group) throws IOException {
        if (emptiesStore(group, lastWith(group))) {
            StoredGroups.erase(host.disk(), group);
            removeFiles(group);
        }
    }

    /**
     * While the node runs, when the group's state machine is no longer called. Completes also after a failure.
     *
     * @param last has the group
     * @param waiting may wait for the disk and for the program's code
     * @param erasesLog runs its argument when the log is erased
     */
    CompletableFuture<Void> erase(int group, Configuration last, Loop waiting, Consumer<Runnable> erasesLog) {
        CompletableFuture<Void> erased = new CompletableFuture<>();
        Runnable files = () -> {
            removeFiles(group);
            erased.complete(null);
        };
        waiting.execute(() -> {
            if (emptiesStore(group, last)) {
                erasesLog.accept(() -> waiting.execute(files));
            } else {
                erased.complete(null);
            }
        });
        return erased;
    }

    private boolean emptiesStore(int id, Configuration last) {
        GroupDefinition group = last.group(id).orElse(null);
        Supplier<StateMachine> machines = group == null ? null : epochs.machinesOfRemoved(group, last);
        try {
            SnapshotFolder folder = host.disk().snapshots(id);
            if (StoreTraces.keepsOtherLog(folder)) {
                throw new IOException(StoreTraces.NOT_ERASED);
            }
            if (group == null || machines == null) {
                return true;
            }
            DurableStore store = new MachineSource(machines, new MachineCalls(group.name()), false).store();
            if (store != null) {
                StoreCheckpoints checkpoints = new StoreCheckpoints(
                        host.cluster(), id, host.self(), StoreTraces.abandoned(host.disk(), epochs::hasRemoved));
                checkpoints.noteIn(new StoreTraces(folder, id, Long.MAX_VALUE));
                checkpoints.discard(store);
            }
            return true;
        } catch (IOException | MachineFailure e) {
            LOG.warn(
                    "The durable store of the removed group {} cannot be emptied: {}. The group keeps its files on"
                            + " this node, and the next start tries again.",
                    group == null ? Integer.toUnsignedString(id) : group.name(),
                    e.getMessage());
            return false;
        }
    }

    private void removeFiles(int group) {
        try {
            host.disk().remove(group);
        } catch (IOException e) {
            LOG.warn(
                    "The files of the removed group with the number {} cannot be deleted: {}. The next start tries"
                            + " again.",
                    group,
                    e.getMessage());
        }
        host.disk().store().reclaim(() -> {});
    }
}
