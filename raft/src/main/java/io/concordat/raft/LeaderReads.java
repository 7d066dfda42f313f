package io.concordat.raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * ReadIndex (thesis §6.4): a read is answered when a majority has confirmed a round that began after the read
 * arrived.
 *
 * <p>Rounds are numbered by the leader and only grow, so that an old acknowledgement never answers a new question.
 * Every voter counts once per round. The index is taken when the read arrives, never when the round ends.
 *
 * <p>With leases, every heartbeat begins a round. After a majority has answered it, no other leader can be elected
 * for a while, because each of them promised not to vote for a whole election timeout (§6.4.1). The leader counts
 * from the moment at which it <em>sent</em> the heartbeat, by its monotonic clock, and less than that timeout,
 * because two clocks may drift apart.
 */
final class LeaderReads {
    /** A question for an index. {@code asker} is the member that sent it, and {@code id} its number there. */
    record Question(int asker, long id) {}

    /** A read to be answered at {@code index}. */
    record Read(Question question, long index) {}

    private record Waiting(long round, Read read) {}

    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private final ArrayDeque<Question> beforeCommit = new ArrayDeque<>();
    private final TreeMap<Integer, Long> confirmed = new TreeMap<>();
    private final TreeMap<Long, Long> sentAt = new TreeMap<>();
    private final int limit;
    private final long leaseNanos;
    private long round;

    /** {@code leaseNanos} 0: this group has no leases. */
    LeaderReads(int limit, long leaseNanos) {
        this.limit = limit;
        this.leaseNanos = leaseNanos;
    }

    /** The last round begun; heartbeats carry it. */
    long round() {
        return round;
    }

    boolean isFull() {
        return waiting.size() + beforeCommit.size() >= limit;
    }

    /** Until an entry of the leader's term is committed, the commit index may be too old for a read. */
    void holdUntilCommit(Question question) {
        beforeCommit.addLast(question);
    }

    void add(Question question, long commit) {
        waiting.addLast(new Waiting(round + 1, new Read(question, commit)));
    }

    /** The first entry of the term is committed. */
    void release(long commit) {
        while (!beforeCommit.isEmpty()) {
            add(beforeCommit.removeFirst(), commit);
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Whether reads wait, but none of them for a round in flight. */
    boolean needsNewRound() {
        return !waiting.isEmpty() && waiting.getFirst().round() > round;
    }

    /** The heartbeats of a new round are sent now. */
    void begin(long now) {
        round++;
        if (leaseNanos > 0) {
            sentAt.put(round, now);
            sentAt.headMap(round).values().removeIf(sent -> sent + leaseNanos < now);
        }
    }

    void confirm(int voter, long acknowledged) {
        if (acknowledged <= round) {
            confirmed.merge(voter, acknowledged, Math::max);
        }
    }

    /**
     * Removes the reads that a majority of {@code voters} has confirmed; the leader itself confirms every round.
     */
    List<Read> served(List<Integer> voters, int self) {
        long reached = majorityConfirmed(voters, self);
        List<Read> done = new ArrayList<>();
        while (!waiting.isEmpty() && waiting.getFirst().round() <= reached) {
            done.add(waiting.removeFirst().read());
        }
        return done;
    }

    private long majorityConfirmed(List<Integer> voters, int self) {
        return CommitRule.majorityReached(voters.stream()
                .mapToLong(v -> v == self ? round : confirmed.getOrDefault(v, 0L))
                .toArray());
    }

    boolean leaseHolds(List<Integer> voters, int self, long now) {
        Long since = sentAt.get(majorityConfirmed(voters, self));
        return since != null && now - since < leaseNanos;
    }

    /** After a pause, earlier confirmations and the lease are invalid: every read needs a new round. */
    void revoke() {
        confirmed.clear();
        sentAt.clear();
        List<Read> reads = waiting.stream().map(Waiting::read).toList();
        waiting.clear();
        round++;
        reads.forEach(r -> waiting.addLast(new Waiting(round + 1, r)));
    }

    /** The leader steps down: removes all questions, because none can be confirmed any more. */
    List<Question> abandon() {
        List<Question> open = new ArrayList<>(beforeCommit);
        waiting.forEach(w -> open.add(w.read().question()));
        beforeCommit.clear();
        waiting.clear();
        return open;
    }
}
