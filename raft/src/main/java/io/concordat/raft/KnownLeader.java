package io.concordat.raft;

import io.concordat.protocol.Effect;
import io.concordat.protocol.StepOutput;

/**
 * The leader of the present term as this replica sees it: who it is, when it last sent, and whether its lease binds.
 */
final class KnownLeader {
    private final int self;
    private final boolean leasesBind;
    private final RaftConfig config;
    private final StepOutput out;
    private int leader;
    private long contact;
    /** On the {@link OwnClock}: further messages of the leader may wait behind late ticks. */
    private long aliveUntil;

    private boolean gone;
    private boolean leaderSigned;
    /** The highest commit index that a leader has reported to this incarnation; -1 before the first report. */
    private long reportedCommit = -1;

    private long leaseBoundUntil;

    /** @param alone whether this replica is the only member, so that no other can hold a lease */
    KnownLeader(int self, boolean alone, RaftConfig config, StepOutput out) {
        this.self = self;
        this.leasesBind = config.leaseNanos() > 0 && !alone;
        this.config = config;
        this.out = out;
    }

    /** 0 while no leader is known. */
    int node() {
        return leader;
    }

    /** The previous incarnation may have been bound. A lease of an earlier epoch answers no read any more. */
    void started(long now, boolean afterHandover) {
        leaseBoundUntil = now;
        if (!afterHandover) {
            bindToLease(now);
        }
    }

    /** With leases, only a successor chosen by the leader gets a vote during the next election timeout. */
    private void bindToLease(long from) {
        leaseBoundUntil = from + config.agreedElectionNanos();
    }

    /** Whether some leader, of whatever term, may hold a lease that relies on this replica. */
    boolean leaseBinds(long now) {
        return leasesBind && now < leaseBoundUntil;
    }

    /** By how much the leader's next heartbeat is late. */
    long delay(long now) {
        return now - contact - config.heartbeatNanos();
    }

    /** Whether the leader sent something within the shortest election timeout: then no candidate is supported. */
    boolean alive(long now) {
        return leader == self || (leader != 0 && !gone && now < aliveUntil);
    }

    /** The {@link OwnClock} has lost so much time. */
    void postpone(long nanos) {
        aliveUntil += nanos;
    }

    private void contacted(long nanos) {
        contact = nanos;
        aliveUntil = nanos + config.electionNanos();
    }

    /**
     * Whether {@code node}, which sent a message as leader of {@code term}, is accepted as leader. Two nodes that send
     * signed entries in one term: one of them is Byzantine. The first one stays, because this replica has made promises
     * to it. A heartbeat is not signed: it never replaces a leader, and a signed message replaces it.
     */
    boolean accept(int node, boolean signed, long term, long now) {
        if (leader != 0 && leader != node) {
            if (signed && leaderSigned) {
                out.add(new Effect.ReportByzantine(node, "leads term " + term + ", which node " + leader + " leads"));
            }
            if (!signed || leaderSigned) {
                return false;
            }
        }
        leaderSigned = signed || (leaderSigned && leader == node);
        leader = node;
        contacted(now);
        gone = false;
        bindToLease(now);
        return true;
    }

    /** Whether a shared heartbeat of {@code node} is news of the leader. It never makes a node the leader. */
    boolean heardFrom(int node, long nanos) {
        boolean news = node == leader && !gone && nanos > contact;
        if (news) {
            contacted(nanos);
        }
        return news;
    }

    /** The connection to {@code node} was reset, as when its process ends or its kernel gives up a lane. */
    void reset(int node) {
        gone |= node == leader;
    }

    /** Not for the index of a heartbeat, which ends where the log of this replica is known to match. */
    void committed(long index) {
        reportedCommit = Math.max(reportedCommit, index);
    }

    long reportedCommit() {
        return reportedCommit;
    }

    /** Whether a leader has reported its commit index, and was in contact within the last {@code nanos}. */
    boolean reportedWithin(long nanos, long now) {
        return reportedCommit >= 0 && !gone && now - contact < nanos;
    }

    /** This replica is the leader from now on. */
    void lead() {
        leader = self;
        leaderSigned = true;
    }

    void clear() {
        leader = 0;
    }

    /** Why an election timer ran out; empty without a leader. */
    String silence(long now) {
        if (leader == 0) {
            return "";
        }
        return gone
                ? "the connection to node " + leader + " was closed"
                : "node " + leader + " has sent nothing for " + (now - contact) / 1_000_000 + " ms";
    }
}
