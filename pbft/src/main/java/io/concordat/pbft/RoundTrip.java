package io.concordat.pbft;

/**
 * A primary's estimate of the time that a backup's beat and then a proposal spend on the network, from the fastest
 * proposal of its view to be prepared. It times one proposal after the other.
 *
 * <p>The estimate must not be too high. Proposals would then wait at the backups until their cluster time is allowed,
 * and that wait would confirm the estimate for ever. So only a part of the measured time counts: after one slow
 * proposal, the estimate shrinks with each further one.
 */
final class RoundTrip {
    /** For the backup's disk. Without it, proposals in a local network would wait for the backup's next tick. */
    private static final long LOCAL_NANOS = 20_000_000;

    /** The first proposal of a view may have waited through an outage. Later ones must not wait nearly as long. */
    private static final long LONGEST_NANOS = 1_000_000_000;

    private long fastest = Long.MAX_VALUE;
    /** The slot that is being timed; 0 for none. */
    private long timed;

    private long timedSince;

    void proposed(long index, long now) {
        if (timed == 0) {
            timed = index;
            timedSince = now;
        }
    }

    /** If the timed slot was decided without being prepared here, a later one ends the measurement. */
    void prepared(long index, long now) {
        if (timed != 0 && index >= timed) {
            fastest = Math.min(fastest, now - timedSince);
            timed = 0;
        }
    }

    void viewBegins() {
        fastest = Long.MAX_VALUE;
        timed = 0;
    }

    long nanos() {
        return fastest == Long.MAX_VALUE ? 0 : Math.min(LONGEST_NANOS, Math.max(0, fastest / 4 * 3 - LOCAL_NANOS));
    }
}
