package io.concordat.raft;

import io.concordat.bytes.Hash;
import io.concordat.config.Membership.Member;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.raft.RaftMessage.StateReply;
import io.concordat.raft.RaftMessage.StateRequest;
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

    private final RaftCore core;
    private final TreeMap<Integer, StateReply> replies = new TreeMap<>();
    private LossKind degree = LossKind.INTACT;
    private LogTail acknowledged = LogTail.EMPTY;
    private String reason = "";
    private long nonce;
    private long askAt = Long.MIN_VALUE;
    private long goal = -1;
    private long goalTerm;

    StateLossRecovery(RaftCore core, Recovery start) {
        this.core = core;
        if (start instanceof Recovery.ShortLog shortLog) {
            degree = LossKind.SHORT_LOG;
            acknowledged = new LogTail(shortLog.term(), shortLog.index(), Hash.ZERO);
        } else if (start instanceof Recovery.StateLoss loss) {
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
                || (degree == LossKind.SHORT_LOG && Voter.isUpToDate(lastTerm, lastIndex, acknowledged));
    }

    /** The highest index that this replica may have acknowledged beyond its log; 0 if there is none. */
    long knownAcknowledged() {
        return degree == LossKind.SHORT_LOG ? acknowledged.index() : 0;
    }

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
        return core.members().members().size() - (core.members().contains(core.self) ? 1 : 0);
    }

    void tick() {
        if (degree != LossKind.STATE_LOSS || (goal >= 0 && goalTerm == core.term())) {
            return;
        }
        if (goal >= 0) {
            newRound(); // a new leader may have a shorter log than the one that answered
        }
        if (core.now() < askAt) {
            return;
        }
        askAt = core.now() + core.config.electionNanos() / 2;
        if (nonce == 0) {
            nonce = core.random.nextLong() | 1;
        }
        for (Member member : core.members().members()) {
            if (member.node() != core.self && !replies.containsKey(member.node())) {
                core.out.send(member.node(), new StateRequest(core.term(), nonce));
            }
        }
    }

    void received(int sender, StateReply reply) {
        boolean other = core.members().contains(sender) && sender != core.self;
        if (degree != LossKind.STATE_LOSS || goal >= 0 || !other || reply.nonce() != nonce || reply.stateLost()) {
            return;
        }
        replies.put(sender, reply);
        if (replies.size() < others()) {
            return;
        }
        long highest = 0;
        for (StateReply each : replies.values()) {
            highest = Math.max(highest, each.term());
        }
        if (highest > core.term()) {
            core.adopt(highest);
        }
        for (StateReply each : replies.values()) {
            if (each.leads() && each.term() == core.term()) {
                goal = each.index();
                goalTerm = each.term();
            }
        }
        if (goal < 0) {
            newRound();
        }
    }

    /**
     * The log is durable, and known to equal the leader's, up to {@code matched}. Returns whether a replica that had
     * lost its state has recovered.
     */
    boolean refilled(long matched) {
        if (degree == LossKind.SHORT_LOG) {
            LogTail tail = core.log.tail();
            if (tail.atLeast(acknowledged.term(), acknowledged.index()) && core.log.durable() >= tail.index()) {
                degree = LossKind.INTACT;
            }
            return false;
        }
        if (degree == LossKind.STATE_LOSS && goal >= 0 && goalTerm == core.term() && matched >= goal) {
            degree = LossKind.INTACT;
            newRound();
            return true;
        }
        return false;
    }
}
