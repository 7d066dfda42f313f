package io.concordat.raft;

import io.concordat.raft.RaftMessage.AppendReply;
import io.concordat.raft.RaftMessage.HeartbeatReply;
import io.concordat.raft.RaftMessage.PreVoteReply;
import io.concordat.raft.RaftMessage.VoteReply;
import java.util.Map;
import java.util.TreeMap;

/**
 * The election timeout of one replica. If it stayed below the round trip or the time of a sync, the group could elect
 * no leader, and so could not agree on a longer one.
 *
 * <p>It doubles when an election or a leadership has run out of time and the awaited answer or write then arrives. A
 * dead member, a partition and a split vote bring no late answer, so they do not slow the next failover. It shrinks
 * when a shorter one would have been ample for a while. Leases never use it.
 */
final class ElectionTimeout {
    /** A timeout of this length or more does not double. */
    private static final long LONG_NANOS = 30_000_000_000L;

    /** For so many timeouts the delays are watched before the timeout may shrink. */
    private static final int WATCHED = 10;

    private static final long UNSET = Long.MIN_VALUE;

    private final long configured;
    private final Map<Integer, Long> answeredRounds = new TreeMap<>();
    private final Map<Integer, Long> answeredTerms = new TreeMap<>();
    private long nanos;

    /** What has run out of time since the timeout last changed. */
    private Range rounds = Range.EMPTY;

    private Range terms = Range.EMPTY;
    private long watchedSince = UNSET;
    private long longestDelay;

    private record Range(long first, long last) {
        static final Range EMPTY = new Range(Long.MAX_VALUE, Long.MIN_VALUE);

        Range with(long number) {
            return new Range(Math.min(first, number), number);
        }

        boolean contains(long number) {
            return first <= number && number <= last;
        }
    }

    ElectionTimeout(long configured) {
        this.configured = configured;
        this.nanos = configured;
    }

    long nanos() {
        return nanos;
    }

    void preVoteRanOut(long round) {
        rounds = rounds.with(round);
        watchedSince = UNSET;
    }

    /** The candidate or leader of {@code term} has waited in vain for the others or for its disk. */
    void termRanOut(long term) {
        terms = terms.with(term);
        watchedSince = UNSET;
    }

    void received(int sender, RaftMessage message) {
        boolean late;
        if (message instanceof PreVoteReply reply) {
            late = isFirst(answeredRounds, sender, reply.round()) && rounds.contains(reply.round());
        } else if (message instanceof VoteReply) {
            late = isFirst(answeredTerms, sender, message.term()) && terms.contains(message.term());
        } else {
            late = (message instanceof HeartbeatReply || message instanceof AppendReply)
                    && terms.contains(message.term());
        }
        if (late) {
            grow();
        }
    }

    /** A candidate repeats its question, so a member that has answered in time may answer again afterwards. */
    private static boolean isFirst(Map<Integer, Long> answered, int sender, long number) {
        Long before = answered.put(sender, number);
        return before == null || before != number;
    }

    void written(long tookNanos) {
        if (tookNanos >= nanos && !terms.equals(Range.EMPTY)) {
            grow();
        }
    }

    /** The group has a leader, and what this replica waits for takes {@code delayNanos}. */
    void observe(long delayNanos, long now) {
        if (watchedSince == UNSET) {
            watchedSince = now;
            longestDelay = 0;
        }
        longestDelay = Math.max(longestDelay, delayNanos);
        if (now - watchedSince >= WATCHED * nanos) {
            long shorter = nanos;
            // Half of it must still be twice the longest delay, or the next delay would make it grow again.
            while (shorter > configured && shorter / 4 >= longestDelay) {
                shorter /= 2;
            }
            begin(shorter);
        }
    }

    private void grow() {
        begin(nanos < LONG_NANOS ? 2 * nanos : nanos);
    }

    private void begin(long next) {
        nanos = next;
        rounds = Range.EMPTY;
        terms = Range.EMPTY;
        watchedSince = UNSET;
    }
}
