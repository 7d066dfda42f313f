package io.concordat.engine.internal.host;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.PurgeReport;
import io.concordat.change.internal.PurgeState;
import io.concordat.engine.internal.group.GroupHost;
import io.concordat.engine.internal.replica.Replica;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.engine.internal.snapshot.StoreCheckpoints;
import io.concordat.engine.internal.state.store.StorePurge;
import io.concordat.engine.internal.state.store.StoreState;
import java.io.IOException;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A {@link io.concordat.change.internal.NodeOperations#PURGE}, or its check. Blocks on the disk. */
record PurgeRequest(int group, long index) {
    static PurgeRequest decode(ByteReader in) throws MalformedException {
        return new PurgeRequest(in.u32(), in.u64());
    }

    /** Begins the purge if it is needed. Throws the failure of one that has ended. */
    PurgeReport advance(HostedGroups groups, boolean check) throws IOException {
        GroupHost host = groups.get(group);
        Replica replica = host == null ? null : host.current.get();
        if (host == null || replica == null) {
            return PurgeReport.of(PurgeState.BEHIND);
        }
        long applied = replica.applier.applied();
        if (applied < index) {
            return PurgeReport.of(PurgeState.BEHIND);
        }
        SnapshotStore snapshots = host.storage.store;
        if (!snapshots.purge(index, applied)) {
            return new PurgeReport(PurgeState.RUNNING, "writes or fetches a snapshot", snapshots.draftProgress());
        }
        StoreCheckpoints checkpoints = snapshots.checkpoints();
        StoreState store = checkpoints.keyed();
        if (store == null) {
            return PurgeReport.of(
                    checkpoints.inUse() ? PurgeState.UNSUPPORTED : check ? ofHeap(snapshots) : PurgeState.DONE);
        }
        long reserve = groups.storage().setup.disk().reserveBytes();
        StorePurge purge = store.purges();
        if (!purge.reach(index, applied, reserve)) {
            return new PurgeReport(PurgeState.RUNNING, "rewrites its store", store.purgeProgress());
        }
        // Read before the checkpoints, so that one that is removed with its snapshot meanwhile is not taken for kept.
        Set<String> ofSnapshots = checkpointsOf(snapshots);
        Set<String> unpurged = purge.unpurged(checkpoints.withData());
        if (!check || unpurged.isEmpty()) {
            return PurgeReport.of(check ? ofHeap(snapshots) : PurgeState.DONE);
        }
        return PurgeReport.of(ofSnapshots.containsAll(unpurged) ? PurgeState.OLD_SNAPSHOT : PurgeState.KEPT_CHECKPOINT);
    }

    /** Whether chunks from before the purge remain. */
    private PurgeState ofHeap(SnapshotStore snapshots) {
        if (snapshots.manifests().stream().anyMatch(each -> each.index() < index)) {
            return PurgeState.OLD_SNAPSHOT;
        }
        return snapshots.asideFile() == null ? PurgeState.DONE : PurgeState.KEPT_CHECKPOINT;
    }

    private static Set<String> checkpointsOf(SnapshotStore snapshots) {
        return Stream.concat(snapshots.manifests().stream(), Stream.ofNullable(snapshots.saved()))
                .flatMap(each -> Stream.ofNullable(each.store())
                        .map(state -> snapshots.checkpoints().name(each.index(), state)))
                .collect(Collectors.toSet());
    }
}
