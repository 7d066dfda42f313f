package io.concordat.raft;

import io.concordat.error.ErrorCode;
import io.concordat.protocol.AdminRequest;
import io.concordat.protocol.Effect;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.StepOutput;
import io.concordat.raft.RaftMessage.TimeoutNow;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The transfer of leadership to another member (thesis §3.10). The leader holds new proposals, sends the successor the
 * rest of the log, then asks it to start an election at once. Within an election timeout there is a new leader, or the
 * old one continues. This outlives the leader's role, because the operator gets an answer only when the result is
 * known.
 */
final class LeadershipTransfer {
    private record Pending(long requestId, int successor, long term, boolean requested, long until) {}

    private final int self;
    private final RaftLog log;
    private final Ballot ballot;
    private final ElectionTimeout timeout;
    private final StepOutput out;
    private @Nullable Pending pending;
    private long releasedTerm = -1;

    /** A new leader takes every member for connected until it hears otherwise, so this is kept in all roles. */
    private final Set<Integer> disconnected = new TreeSet<>();

    LeadershipTransfer(int self, RaftLog log, Ballot ballot, ElectionTimeout timeout, StepOutput out) {
        this.self = self;
        this.log = log;
        this.ballot = ballot;
        this.timeout = timeout;
        this.out = out;
    }

    boolean inProgress() {
        return pending != null;
    }

    /** 0 when no transfer is in progress. */
    int successor() {
        return pending == null ? 0 : pending.successor();
    }

    /**
     * Whether a member may have been asked to start an election in the current term. Voters elect it although this
     * leader is alive, so that no lease is valid until the term ends.
     */
    boolean released() {
        return releasedTerm == ballot.term();
    }

    /**
     * Returns whether a transfer begins; otherwise the request is answered. {@code successor} 0: none was found. One
     * that is {@code absent} is refused at once, because proposals would wait for it in vain.
     */
    boolean begin(long requestId, int successor, boolean absent, long now) {
        if (successor == self) {
            answer(requestId, new AdminRequest.Outcome.Leads(successor, ballot.term()));
        } else if (successor == 0) {
            refuse(requestId, ErrorCode.TRANSFER_FAILED, "no other member is reachable");
        } else if (!log.members.contains(successor)) {
            refuse(requestId, ErrorCode.NO_SUCH_NODE, "node " + successor + " is not a member of the group");
        } else if (absent) {
            refuse(requestId, ErrorCode.TRANSFER_FAILED, "node " + successor + " cannot be reached");
        } else if (pending != null) {
            refuse(requestId, ErrorCode.BUSY, "a transfer to node " + pending.successor() + " is in progress");
        } else {
            long until = now + timeout.nanos();
            pending = new Pending(requestId, successor, ballot.term(), false, until);
            return true;
        }
        return false;
    }

    /** Asks the successor, which has the whole log, to start an election; repeated with every heartbeat. */
    void sendTimeoutNow(long now) {
        Pending p = pending;
        if (p != null) {
            if (!p.requested()) {
                // The election takes two round trips, however long it took to send the rest of the log.
                long until = now + timeout.nanos();
                pending = new Pending(p.requestId(), p.successor(), p.term(), true, until);
            }
            releasedTerm = ballot.term();
            LogTail tail = log.tail();
            out.send(p.successor(), new TimeoutNow(ballot.term(), tail.term(), tail.index()));
        }
    }

    /** At the end of every step: ends the transfer if it has succeeded or failed. */
    void settle(boolean isLeader, int leader, long now) {
        Pending p = pending;
        if (p == null) {
            return;
        }
        boolean leads = isLeader && ballot.term() == p.term();
        if (!leads && leader == p.successor()) {
            end(new AdminRequest.Outcome.Leads(leader, ballot.term()));
        } else if (!leads && leader != 0) {
            fail("node " + leader + " was elected instead of node " + p.successor());
        } else if (leads && now >= p.until()) {
            fail("node " + p.successor() + " did not take over within an election timeout; node " + self
                    + " continues to lead");
        } else if (now >= p.until() + timeout.nanos()) {
            fail("node " + p.successor() + " was not elected, and there is no other leader yet");
        }
    }

    /** Without a connection to the successor, waiting would only delay proposals. */
    void unreachable(int node) {
        disconnected.add(node);
        if (successor() == node) {
            fail("node " + node + " cannot be reached");
        }
    }

    void connected(int node) {
        disconnected.remove(node);
    }

    boolean isDisconnected(int node) {
        return disconnected.contains(node);
    }

    private void fail(String why) {
        end(new AdminRequest.Outcome.Refused(ErrorCode.TRANSFER_FAILED, why));
    }

    private void end(AdminRequest.Outcome outcome) {
        Pending p = pending;
        pending = null;
        if (p != null) {
            answer(p.requestId(), outcome);
        }
    }

    private void refuse(long requestId, ErrorCode code, String why) {
        answer(requestId, new AdminRequest.Outcome.Refused(code, why));
    }

    private void answer(long requestId, AdminRequest.Outcome outcome) {
        out.add(new Effect.AdminDone(requestId, outcome));
    }
}
