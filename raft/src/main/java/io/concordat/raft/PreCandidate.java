package io.concordat.raft;

import io.concordat.config.Membership.Member;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.raft.RaftMessage.PreVote;
import io.concordat.raft.RaftMessage.PreVoteReply;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Asks whether it would be elected before it disturbs the group with a new term (thesis §9.6). */
final class PreCandidate extends Campaign {
    private final long round;
    private final Set<Integer> answered = new TreeSet<>();

    PreCandidate(RaftCore core, long round) {
        super(core);
        this.round = round;
    }

    @Override
    Transition begin() {
        Transition next = granted(core.self);
        if (next == Transition.NONE) {
            askAll();
        }
        return next;
    }

    @Override
    void ask(int member, LogTail tail) {
        core.out.send(member, new PreVote(core.term(), round, tail.term(), tail.index()));
    }

    /**
     * Breaks the tie with another pre-candidate whose log is equal: if both won, they would split the votes of a term.
     * The one that goes first asks at once and refuses the other. It refuses only until the rival has answered,
     * because it may be unable to win.
     */
    boolean goesBefore(int rival, PreVote request) {
        LogTail tail = core.log.tail();
        boolean tie =
                request.term() == core.term() && request.lastTerm() == tail.term() && request.index() == tail.index();
        if (!tie || rank(rival) < rank(core.self) || answered.contains(rival)) {
            return false;
        }
        ask(rival, tail);
        return true;
    }

    /** It differs between the groups of a node, so that their leaders do too. */
    private int rank(int node) {
        List<Integer> voters =
                core.members().members().stream().map(Member::node).toList();
        return Math.floorMod(voters.indexOf(node) + core.context.group(), voters.size());
    }

    @Override
    Transition won() {
        return Transition.ELECTION;
    }

    @Override
    void ranOut() {
        core.timeout.preVoteRanOut(round);
    }

    @Override
    public Transition tick() {
        return core.mayCampaign() ? super.tick() : Transition.FOLLOW;
    }

    @Override
    public Transition received(int sender, RaftMessage message) {
        // A reply to an earlier round says nothing about the present.
        if (!(message instanceof PreVoteReply reply) || reply.round() != round) {
            return Transition.NONE;
        }
        answered.add(sender);
        return reply.granted() && core.mayCampaign() ? granted(sender) : Transition.NONE;
    }
}
