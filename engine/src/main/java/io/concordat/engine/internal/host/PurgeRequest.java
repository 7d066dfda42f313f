package io.concordat.engine.internal.host;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.PurgeState;
import io.concordat.engine.internal.group.GroupHost;
import io.concordat.engine.internal.replica.Replica;
import io.concordat.engine.internal.snapshot.StoreCheckpoints;
import io.concordat.engine.internal.store.StoreState;

/** A {@link io.concordat.change.internal.NodeOperations#PURGE}. */
record PurgeRequest(int group, long index) {
    static PurgeRequest decode(ByteReader in) throws MalformedException {
        return new PurgeRequest(in.u32(), in.u64());
    }

    /** Begins the purge if it is needed. Throws the failure of one that has ended. */
    PurgeState advance(HostedGroups groups) {
        GroupHost host = groups.get(group);
        Replica replica = host == null ? null : host.current.get();
        if (host == null || replica == null) {
            return PurgeState.BEHIND;
        }
        long applied = replica.applier.applied();
        if (applied < index) {
            return PurgeState.BEHIND;
        }
        StoreCheckpoints checkpoints = host.parts.snapshots.store.checkpoints();
        StoreState store = checkpoints.keyed();
        if (store == null) {
            return checkpoints.inUse() ? PurgeState.UNSUPPORTED : PurgeState.DONE;
        }
        long reserve = groups.node().setup().disk().reserveBytes();
        return store.purges().reach(index, applied, reserve) ? PurgeState.DONE : PurgeState.RUNNING;
    }
}
