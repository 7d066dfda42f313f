package io.concordat.raft;

import io.concordat.bytes.Hash;
import io.concordat.config.Membership.Member;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.ProtocolStart;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.protocol.StepOutput;
import io.concordat.raft.RaftMessage.StateReply;
import io.concordat.raft.RaftMessage.StateRequest;
import io.concordat.runtime.HostRuntime.RandomSource;
import java.util.TreeMap;

/**
 * What a replica may do after its disk lost something that it had promised, and how it recovers.
 *
 * <p>Short log: the watermark shows the last entry that the replica acknowledged, but its log ends before it. Until it
 * holds those entries again, it votes only for candidates that hold them.
 *
 * <p>State loss: all promises are unknown, so the replica makes no new one. It asks all other members in one round.
 * Each term in which it may have voted was known to a candidate, and each entry that it may have acknowledged is in the
 * log of that round's leader. It has recovered when its log has reached that leader's last index.
 */
final class StateLossRecovery {
    private enum LossKind {
        INTACT,
        SHORT_LOG,
        STATE_LOSS
    }

    private final int self;
    private final RandomSource random;
    private final RaftLog log;
    private final Ballot ballot;
    private final long askEveryNanos;
    private final StepOutput out;
    private final TreeMap<Integer, StateReply> replies = new TreeMap<>();
    private LossKind degree = LossKind.INTACT;
    private LogTail acknowledged = LogTail.EMPTY;
    private String reason = "";
    private long nonce;
    private long askAt = Long.MIN_VALUE;
    private long goal = -1;
    private long goalTerm;

    StateLossRecovery(ProtocolStart start, RaftLog log, Ballot ballot, RaftConfig config, StepOutput out) {
        this.self = start.self();
        this.random = start.random();
        this.log = log;
        this.ballot = ballot;
        this.askEveryNanos = config.electionNanos() / 2;
        this.out = out;
        if (start.recovery() instanceof Recovery.ShortLog shortLog) {
            degree = LossKind.SHORT_LOG;
            acknowledged = new LogTail(shortLog.term(), shortLog.index(), Hash.ZERO);
        } else if (start.recovery() instanceof Recovery.StateLoss loss) {
            begin(loss.reason());
        }
    }

    boolean stateLost() {
        return degree == LossKind.STATE_LOSS;
    }

    /** Whether this replica may start an election: its log holds everything that it has acknowledged. */
    boolean mayCampaign() {
        return degree == LossKind.INTACT;
    }

    /** Whether a candidate whose log ends there holds everything that this replica has acknowledged. */
    boolean mayVoteFor(long lastTerm, long lastIndex) {
        return degree == LossKind.INTACT
                || (degree == LossKind.SHORT_LOG && RaftLog.isUpToDate(lastTerm, lastIndex, acknowledged));
    }

    /** Whether the leader holds an acknowledgement of this replica that its log does not support: a state loss. */
    boolean beginIfLacking(long acknowledgedIndex) {
        long knownToLack = degree == LossKind.SHORT_LOG ? acknowledged.index() : 0;
        if (stateLost() || acknowledgedIndex <= Math.max(log.lastIndex(), knownToLack)) {
            return false;
        }
        begin("entry " + acknowledgedIndex + " was acknowledged, the log ends at " + log.lastIndex());
        return true;
    }

    /** There is proof that this replica's disk lost something that it had promised. */
    void begin(String why) {
        degree = LossKind.STATE_LOSS;
        reason = why;
        newRound();
        askAt = Long.MIN_VALUE;
    }

    private void newRound() {
        replies.clear();
        nonce = 0;
        goal = -1;
    }

    /** Empty when intact; otherwise the degree, and what is missing. */
    String describe() {
        return switch (degree) {
            case INTACT -> "";
            case SHORT_LOG ->
                "short log: refilling to entry " + acknowledged.index() + " of term " + acknowledged.term();
            case STATE_LOSS ->
                "state loss (" + reason + "): "
                        + (goal < 0
                                ? replies.size() + " of " + others() + " other members have answered"
                                : "refilling to entry " + goal);
        };
    }

    private int others() {
        return log.members.members().size() - (log.members.contains(self) ? 1 : 0);
    }

    void tick(long now) {
        if (degree != LossKind.STATE_LOSS || (goal >= 0 && goalTerm == ballot.term())) {
            return;
        }
        if (goal >= 0) {
            newRound(); // a new leader may have a shorter log than the one that answered
        }
        if (now < askAt) {
            return;
        }
        askAt = now + askEveryNanos;
        if (nonce == 0) {
            nonce = random.nextLong() | 1;
        }
        for (Member member : log.members.members()) {
            if (member.node() != self && !replies.containsKey(member.node())) {
                out.send(member.node(), new StateRequest(ballot.term(), nonce));
            }
        }
    }

    /** Returns the term that this replica must have now: the highest of all members, once they have answered. */
    long received(int sender, StateReply reply) {
        boolean other = log.members.contains(sender) && sender != self;
        if (degree != LossKind.STATE_LOSS || goal >= 0 || !other || reply.nonce() != nonce || reply.stateLost()) {
            return ballot.term();
        }
        replies.put(sender, reply);
        if (replies.size() < others()) {
            return ballot.term();
        }
        long highest = 0;
        for (StateReply each : replies.values()) {
            highest = Math.max(highest, each.term());
        }
        long term = Math.max(highest, ballot.term());
        for (StateReply each : replies.values()) {
            if (each.leads() && each.term() == term) {
                goal = each.index();
                goalTerm = each.term();
            }
        }
        if (goal < 0) {
            newRound();
        }
        return term;
    }

    /**
     * The log is durable, and known to equal the leader's, up to {@code matched}. Returns whether a replica that had
     * lost its state has recovered.
     */
    boolean refilled(long matched) {
        if (degree == LossKind.SHORT_LOG) {
            LogTail tail = log.tail();
            if (tail.atLeast(acknowledged.term(), acknowledged.index()) && log.durable() >= tail.index()) {
                degree = LossKind.INTACT;
            }
            return false;
        }
        if (degree == LossKind.STATE_LOSS && goal >= 0 && goalTerm == ballot.term() && matched >= goal) {
            degree = LossKind.INTACT;
            newRound();
            return true;
        }
        return false;
    }
}
