package io.concordat.raft;

import java.util.TreeMap;

/** Disks that take a constant time for a sync. One sync covers all writes that waited when it began. */
final class SlowDisks {
    private record Sync(long doneAt, int writes) {}

    private final TestCluster cluster;
    private final long nanos;
    private final TreeMap<Integer, Sync> running = new TreeMap<>();

    SlowDisks(TestCluster cluster, long syncMillis) {
        this.cluster = cluster;
        this.nanos = syncMillis * 1_000_000;
        cluster.replicas.values().forEach(replica -> replica.autoSync = false);
    }

    /** Call it after each tick. */
    void advance() {
        for (TestReplica replica : cluster.replicas.values()) {
            Sync sync = running.computeIfAbsent(
                    replica.node, node -> new Sync(cluster.now + nanos, replica.disk.pending.size()));
            if (sync.writes() == 0 || sync.doneAt() <= cluster.now) {
                running.remove(replica.node);
                for (int i = 0; i < sync.writes(); i++) {
                    replica.syncOne();
                }
                replica.pump();
            }
        }
    }
}
