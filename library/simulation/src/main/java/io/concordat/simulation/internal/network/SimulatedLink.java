package io.concordat.simulation.internal.network;

import io.concordat.runtime.HostRuntime.RandomSource;

/** One direction between two machines. */
public final class SimulatedLink {
    private final Uplink source;
    private final Uplink target;
    private final Uplink downlink;
    private Faults faults = new Faults();
    private long distanceNanos;
    private long bytesPerSecond;
    private long lastArrival;

    /** The faults of a link. A new object has none. Probabilities are those of each frame. */
    public static final class Faults {
        private static final long LOCAL_NANOS = 150_000;

        public long delayNanos = LOCAL_NANOS;
        public long jitterNanos = LOCAL_NANOS;
        public double loss;
        public double duplicate;
        /** The frame ignores the order of its lane and may arrive late. */
        public double reorder;
        /** The frame arrives damaged, which ends the connection. */
        public double corrupt;

        public boolean cut;
        /** Bandwidth; 0 for no limit. */
        public long bytesPerSecond;
        /** A larger frame never arrives, as with a wrong MTU, and holds up its lane; 0 for no limit. */
        public int largestFrame;
    }

    SimulatedLink(Uplink source, Uplink target, Uplink downlink) {
        this.source = source;
        this.target = target;
        this.downlink = downlink;
    }

    /** Where the connections of this link take turns with others. Of two thin ends, only the thinner one counts. */
    Uplink bottleneck() {
        return downlink.isThinnerThan(source) ? downlink : source;
    }

    /** Whether no connection can be opened. */
    boolean isDown() {
        return faults.cut || isSilent();
    }

    boolean isSilent() {
        return source.isSilent() || target.isSilent();
    }

    /** Whether the packets of a frame of {@code bytes} vanish, so that TCP sends them again and again. */
    boolean swallows(int bytes) {
        return isSilent() || (faults.largestFrame > 0 && bytes > faults.largestFrame);
    }

    public Faults faults() {
        return faults;
    }

    /** Ends all faults. */
    public void heal() {
        faults = new Faults();
    }

    /** The latency and bandwidth without faults, 0 for no limit. */
    public void distance(long nanos, long limitBytesPerSecond) {
        distanceNanos = nanos;
        bytesPerSecond = limitBytesPerSecond;
    }

    void arrives(long at) {
        lastArrival = Math.max(lastArrival, at);
    }

    /** When the last frame arrives that was sent so far. Healing does not make it faster. */
    public long lastArrival() {
        return lastArrival;
    }

    long latency(RandomSource random) {
        long jitter = faults.jitterNanos == 0 ? 0 : random.nextLong(faults.jitterNanos);
        return leastLatency() + jitter;
    }

    long leastLatency() {
        return distanceNanos + faults.delayNanos;
    }

    /** How long {@code bytes} occupy the link. */
    long occupation(int bytes) {
        long limit = faults.bytesPerSecond;
        long rate = limit == 0 || (bytesPerSecond > 0 && bytesPerSecond < limit) ? bytesPerSecond : limit;
        return rate == 0 ? 0 : bytes * 1_000_000_000L / rate;
    }
}
