package io.concordat.node.internal.http;

import io.concordat.transport.wire.ClientWire.StatusReply;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Throughput and latency of one group over the last five minutes, from the counters of its members. Thread-safe. */
final class LoadHistory {
    static final long STEP_MILLIS = 2_000;
    static final int SAMPLES = 150;

    private final Deque<Sample> samples = new ArrayDeque<>();
    private Map<Integer, StatusReply> before = Map.of();
    private long beforeNanos;

    /**
     * @param commands executed per second by this node
     * @param requestMillis the mean at the members that answered requests; NaN if none did
     * @param syncMillis the median of this node's last synced writes; NaN if there was none in this step
     */
    record Sample(long nanos, double commands, double requestMillis, double syncMillis) {}

    /** {@code others}: the members whose status is known now. Under Raft only the leader answers requests. */
    synchronized void add(long nanos, StatusReply own, Map<Integer, StatusReply> others) {
        Map<Integer, StatusReply> now = new HashMap<>(others);
        now.put(own.getNode(), own);
        StatusReply ownBefore = before.get(own.getNode());
        if (ownBefore != null && nanos > beforeNanos) {
            double commands = Math.max(0, own.getCommands() - ownBefore.getCommands()) * 1e9 / (nanos - beforeNanos);
            double sync = own.getSyncs() > ownBefore.getSyncs() ? own.getSyncMicrosP50() / 1e3 : Double.NaN;
            samples.addLast(new Sample(nanos, commands, requestMillis(now), sync));
            if (samples.size() > SAMPLES) {
                samples.removeFirst();
            }
        }
        before = now;
        beforeNanos = nanos;
    }

    private double requestMillis(Map<Integer, StatusReply> now) {
        double requests = 0;
        double nanos = 0;
        for (Map.Entry<Integer, StatusReply> member : now.entrySet()) {
            StatusReply later = member.getValue();
            StatusReply earlier = before.getOrDefault(member.getKey(), later);
            // The counters of a member that has restarted begin at 0 again.
            if (later.getRequests() > earlier.getRequests() && later.getRequestNanos() >= earlier.getRequestNanos()) {
                requests += (double) (later.getRequests() - earlier.getRequests());
                nanos += (double) (later.getRequestNanos() - earlier.getRequestNanos());
            }
        }
        return requests > 0 ? nanos / requests / 1e6 : Double.NaN;
    }

    /** The oldest first. */
    synchronized List<Sample> samples() {
        return List.copyOf(samples);
    }
}
