package io.concordat.raft;

import java.util.TreeMap;

/** Disks that take a constant time for a sync. One sync covers all writes that waited when it began. */
final class SlowDisks {
    private record Sync(long doneAt, int writes) {}

    private final TestCluster cluster;
    private final TreeMap<Integer, Long> nanos = new TreeMap<>();
    private final TreeMap<Integer, Sync> running = new TreeMap<>();

    SlowDisks(TestCluster cluster, long syncMillis) {
        this.cluster = cluster;
        cluster.replicas.keySet().forEach(node -> set(node, syncMillis));
        cluster.replicas.values().forEach(replica -> replica.autoSync = false);
    }

    void set(int node, long syncMillis) {
        nanos.put(node, syncMillis * 1_000_000);
    }

    /** Call it after each tick. */
    void advance() {
        for (TestReplica replica : cluster.replicas.values()) {
            Sync sync = running.computeIfAbsent(
                    replica.node, node -> new Sync(cluster.now + nanos.get(node), replica.disk.pending.size()));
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
