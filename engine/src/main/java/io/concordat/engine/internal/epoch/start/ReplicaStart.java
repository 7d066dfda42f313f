package io.concordat.engine.internal.epoch.start;

import io.concordat.api.DurableStore;
import io.concordat.batch.GroupContext;
import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.HostSetup;
import io.concordat.engine.HostSetup.HostedGroup;
import io.concordat.engine.internal.execution.MachineCalls;
import io.concordat.engine.internal.execution.MachineSource;
import io.concordat.engine.internal.log.RecordLog.OpenedLog;
import io.concordat.engine.internal.snapshot.LoadedSnapshot;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.SnapshotMark;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * From where a replica continues. It must not be kept, so that the heap does not hold the state any longer when another
 * snapshot is installed.
 *
 * @param history ends with the epoch of the replica
 * @param restored the state from a snapshot; null with {@code carried}, and when execution begins with the first entry
 * @param carried the state in which this node has just ended the epoch before; its base is not written yet
 * @param ownMessages messages that this member has signed and may have to send again, and the bodies they refer to
 * @param firstLeader see {@code ProtocolStart.firstLeader}
 */
public record ReplicaStart(
        HostSetup setup,
        EpochHistory history,
        OpenedLog log,
        @Nullable LoadedSnapshot restored,
        @Nullable EndedState carried,
        List<RecordOp.Put> ownMessages,
        int firstLeader) {
    /**
     * The snapshot after which the protocol hands over entries. It knows only snapshots that the log has marked, so the
     * state of an orderly stop is ahead of this one.
     */
    public static @Nullable SnapshotMark protocolSnapshot(OpenedLog log, @Nullable LoadedSnapshot restored) {
        SnapshotMark marked = log.snapshot();
        if (restored == null) {
            return null;
        }
        long known = marked == null ? log.boundary().index() : marked.index();
        return restored.manifest().index() > known
                ? marked
                : restored.manifest().mark();
    }

    public static GroupContext context(HostSetup setup, int group) {
        return new GroupContext(setup.cluster(), group, setup.genesis().epoch());
    }

    public static HostedGroup group(HostSetup setup, int id) {
        return setup.groups().stream()
                .filter(group -> group.id() == id)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("this node has no state machine for group " + id));
    }

    /** The durable store of the machines of a group; null if they have none. */
    public static @Nullable DurableStore store(HostSetup setup, int id) {
        HostedGroup group = group(setup, id);
        return new MachineSource(group.machines(), new MachineCalls(group.name()), false).store();
    }

    HostedGroup group() {
        return group(setup, history.group());
    }
}
