package io.concordat.raft;

import io.concordat.protocol.Effect;
import io.concordat.raft.RaftMessage.ReadIndex;
import io.concordat.raft.RaftMessage.ReadIndexReply;
import java.util.Iterator;
import java.util.TreeMap;

/**
 * Reads that a follower answers itself. It asks its leader for an index, each time with a new nonce, and the leader
 * answers when a round that began after the question is confirmed. A reply of another term is no answer.
 */
final class ForwardedReads {
    /** An answer takes up to three round trips: the question, a round in flight, and a round of its own. */
    private static final int MAX_ELECTION_TIMEOUTS = 4;

    private record Pending(long readId, int leader, long term, long since) {}

    private final RaftCore core;
    private final TreeMap<Long, Pending> pending = new TreeMap<>();

    ForwardedReads(RaftCore core) {
        this.core = core;
    }

    boolean isEmpty() {
        return pending.isEmpty();
    }

    void ask(long readId) {
        int leader = core.leader();
        if (leader == 0 || core.recovery.stateLost() || pending.size() >= core.config.pendingReads()) {
            core.refuseRead(readId);
            return;
        }
        long nonce = core.nextNonce();
        pending.put(nonce, new Pending(readId, leader, core.term(), core.now()));
        core.out.send(leader, new ReadIndex(core.term(), nonce));
    }

    void answered(int sender, ReadIndexReply reply) {
        Pending read = pending.get(reply.nonce());
        if (read == null || read.leader() != sender || read.term() != reply.term()) {
            return;
        }
        pending.remove(reply.nonce());
        if (reply.granted()) {
            core.out.add(new Effect.ServeRead(read.readId(), reply.index()));
        } else {
            core.refuseRead(read.readId());
        }
    }

    /** Refuses reads whose leader is silent or no longer leads. */
    void tick() {
        long timeout = core.timeout.nanos();
        for (Iterator<Pending> all = pending.values().iterator(); all.hasNext(); ) {
            Pending read = all.next();
            long waited = core.now() - read.since();
            if (read.term() != core.term()
                    || waited >= MAX_ELECTION_TIMEOUTS * timeout
                    || (waited >= timeout && !core.leaderAlive())) {
                all.remove();
                core.refuseRead(read.readId());
            }
        }
    }

    /** Refuses all reads: this replica is no longer a follower. */
    void refuseAll() {
        pending.values().forEach(read -> core.refuseRead(read.readId()));
        pending.clear();
    }
}
