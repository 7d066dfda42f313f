package io.concordat.raft;

import io.concordat.bytes.Bytes;
import io.concordat.transport.Transport.Lane;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * A group whose links have a constant latency and bandwidth. Each direction of each lane delivers in order, as a
 * connection does.
 */
final class SlowLinks {
    private record UnderWay(long arrival, TestCluster.InFlight flying) {}

    private final TestCluster cluster;
    private final long latencyNanos;
    private final long bytesPerSecond;
    private final TreeMap<String, Long> busyUntil = new TreeMap<>();
    private final List<UnderWay> underWay = new ArrayList<>();
    private long entryDelayNanos;
    long bytesSent;

    SlowLinks(TestCluster cluster, long roundTripMillis, long bytesPerSecond) {
        this.cluster = cluster;
        this.latencyNanos = roundTripMillis * 1_000_000 / 2;
        this.bytesPerSecond = bytesPerSecond;
    }

    /** The lane of the entries takes so much longer, as behind a backlog of other groups. */
    void delayEntries(long millis) {
        entryDelayNanos = millis * 1_000_000;
    }

    void run(int ticks) {
        for (int i = 0; i < ticks; i++) {
            cluster.tick(1);
            accept();
            List<UnderWay> due =
                    underWay.stream().filter(u -> u.arrival() <= cluster.now).toList();
            underWay.removeIf(u -> u.arrival() <= cluster.now);
            due.forEach(u -> cluster.deliver(u.flying()));
            accept();
        }
    }

    private void accept() {
        for (TestCluster.InFlight flying : cluster.network) {
            RaftMessage message = flying.message();
            int bytes = message.payload().stream().mapToInt(Bytes::length).sum() + 200;
            bytesSent += bytes;
            String link = flying.from() + "-" + flying.to() + message.lane();
            long free = Math.max(cluster.now, busyUntil.getOrDefault(link, 0L));
            busyUntil.put(link, free + bytes * 1_000_000_000L / bytesPerSecond);
            long delay = latencyNanos + (message.lane() == Lane.REPLICATION ? entryDelayNanos : 0);
            underWay.add(new UnderWay(busyUntil.get(link) + delay, flying));
        }
        cluster.network.clear();
    }
}
