package io.concordat.raft;

import io.concordat.protocol.Effect;
import io.concordat.protocol.StepOutput;
import io.concordat.raft.RaftMessage.ReadIndex;
import io.concordat.raft.RaftMessage.ReadIndexReply;
import io.concordat.runtime.HostRuntime.RandomSource;
import java.util.Iterator;
import java.util.TreeMap;

/**
 * Reads that a follower answers itself. It asks its leader for an index, each time with a new nonce, and the leader
 * answers when a majority has confirmed its term. The question counts towards that majority ({@link
 * LeaderReads}), so it must leave after its read began. A reply of another term is no answer.
 */
final class ForwardedReads {
    /** An answer takes up to three round trips: the question, a round in flight, and a round of its own. */
    private static final int MAX_ELECTION_TIMEOUTS = 4;

    private record Pending(long readId, int leader, long term, long since) {}

    private final KnownLeader knownLeader;
    private final Ballot ballot;
    private final int limit;
    private final RandomSource random;
    private final StepOutput out;
    private final TreeMap<Long, Pending> pending = new TreeMap<>();
    private long nonce;

    ForwardedReads(KnownLeader knownLeader, Ballot ballot, int limit, RandomSource random, StepOutput out) {
        this.knownLeader = knownLeader;
        this.ballot = ballot;
        this.limit = limit;
        this.random = random;
        this.out = out;
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    void ask(long readId, long now) {
        int leader = knownLeader.node();
        if (leader == 0 || pending.size() >= limit) {
            refuse(readId);
            return;
        }
        // Unique also across incarnations, except with a probability of 2^-64.
        nonce = nonce == 0 ? random.nextLong() : nonce + 1;
        pending.put(nonce, new Pending(readId, leader, ballot.term(), now));
        out.send(leader, new ReadIndex(ballot.term(), nonce));
    }

    /** Returns whether {@code reply} has served a read. */
    boolean answered(int sender, ReadIndexReply reply) {
        Pending read = pending.get(reply.nonce());
        if (read == null || read.leader() != sender || read.term() != reply.term()) {
            return false;
        }
        pending.remove(reply.nonce());
        if (reply.granted()) {
            out.add(new Effect.ServeRead(read.readId(), reply.index()));
        } else {
            refuse(read.readId());
        }
        return reply.granted();
    }

    /** Refuses reads whose leader is silent or no longer leads. */
    void tick(long now, long timeout) {
        for (Iterator<Pending> all = pending.values().iterator(); all.hasNext(); ) {
            Pending read = all.next();
            long waited = now - read.since();
            if (read.term() != ballot.term()
                    || waited >= MAX_ELECTION_TIMEOUTS * timeout
                    || (waited >= timeout && !knownLeader.alive(now))) {
                all.remove();
                refuse(read.readId());
            }
        }
    }

    /** Refuses all reads: this replica is no longer a follower. */
    void refuseAll() {
        pending.values().forEach(read -> refuse(read.readId()));
        pending.clear();
    }

    private void refuse(long readId) {
        out.add(new Effect.RefuseRead(readId));
    }
}
