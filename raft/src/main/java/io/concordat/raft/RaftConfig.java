package io.concordat.raft;

import io.concordat.change.internal.settings.LocalOverrides;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.config.Settings.Units;
import io.concordat.protocol.ClusterTime;

/**
 * Raft's settings. Durations in nanoseconds, sizes in bytes.
 *
 * @param electionNanos where the {@link ElectionTimeout} of this replica begins
 * @param agreedElectionNanos the timeout that all members have agreed on. A lease rests on it, and on no other
 * @param appendBytes entries of one AppendEntries, at least one entry
 * @param windowBytes entries in flight to one follower
 * @param trailingBytes log kept before the newest snapshot for followers in contact
 * @param leaseNanos how long after sending a heartbeat its answers protect the leader; 0 without leases
 * @param applyBytes entries handed over for execution and not yet executed
 */
record RaftConfig(
        long electionNanos,
        long agreedElectionNanos,
        long heartbeatNanos,
        int appendBytes,
        int windowBytes,
        int cacheBytes,
        int applyBytes,
        int pendingReads,
        long trailingBytes,
        long leaseNanos) {
    /** After a reset connection to the leader, followers wait a random time below this: 50 ms. */
    static final long RESET_WAIT_NANOS = 50_000_000;

    /**
     * Missing entries that a follower stores although its disk is full: small compared with the reserve of the disk.
     */
    static final long FROM_RESERVE_BYTES = 4 << 20;

    private static final long PROMPT_NANOS = 100_000_000;
    private static final long MILLION = 1_000_000;

    static RaftConfig of(Settings settings, Limits limits) {
        long agreed = settings.durationNanos("raft.election-timeout", "500ms");
        long heartbeat = heartbeatNanos(settings, agreed);
        if (heartbeat <= 0 || heartbeat > agreed / 2) {
            throw new IllegalArgumentException("raft.heartbeat-interval must be positive and at most half of"
                    + " raft.election-timeout, so that one lost heartbeat causes no election");
        }
        Settings local = LocalOverrides.applied(settings);
        long election = local.durationNanos("raft.election-timeout", "500ms");
        // A longer timeout here must not slow the heartbeats on which members without the override depend.
        long ownHeartbeat = heartbeatNanos(local, Math.min(agreed, election));
        return new RaftConfig(
                election,
                agreed,
                Math.min(ownHeartbeat, election / 2),
                Math.min(limits.batchBytes(), limits.peerFrameBytes() / 2), // each entry has a header too
                limits.peerWindowBytes(),
                forEntries(limits.entryCacheBytes()),
                (int) Math.min(4L * limits.batchBytes(), limits.pendingBytes()),
                limits.pendingReads(),
                settings.bytes("snapshot.trailing-log", "256MiB"),
                leaseNanos(settings, agreed));
    }

    private static long heartbeatNanos(Settings settings, long election) {
        String interval = settings.text("raft.heartbeat-interval", "");
        return interval.isEmpty() ? election / 5 : Units.durationNanos(interval);
    }

    /**
     * How long news may wait for the next heartbeat. With an interval of many seconds, each step of the change that
     * shortens it would otherwise take that long.
     */
    long promptNanos() {
        return Math.min(heartbeatNanos, PROMPT_NANOS);
    }

    /** The most that one tick counts on the {@link OwnClock}. A replica rests only while its timeouts last longer. */
    long mostPerTickNanos() {
        return electionNanos / 4;
    }

    /** A little more than a heartbeat interval, so that each tick sends one. Far less than counts as a pause. */
    long idleNanos() {
        return Math.min(heartbeatNanos + heartbeatNanos / 10, mostPerTickNanos());
    }

    /**
     * A follower's clock may run faster, and the leader's slower, than true time, each by at most d. (1 - d) / (1 + d)
     * of the timeout ends on the slowest clock before the whole timeout ends on the fastest.
     */
    private static long leaseNanos(Settings settings, long election) {
        if (!settings.flag("raft.lease", false)) {
            return 0;
        }
        long drift = Long.parseLong(settings.text("raft.max-clock-drift", "10000"));
        if (drift < 0 || drift > MILLION / 2) {
            throw new IllegalArgumentException("raft.max-clock-drift is 0 to 500000 parts per million, not " + drift);
        }
        // The agreed default is frozen, and too small for a clock that NTP slews.
        drift = Math.max(drift, ClusterTime.SLEW_PPM);
        return election / (MILLION + drift) * (MILLION - drift);
    }

    /** The other half is for what a snapshot retains. */
    static int forEntries(int entryCacheBytes) {
        return entryCacheBytes / 2;
    }
}
