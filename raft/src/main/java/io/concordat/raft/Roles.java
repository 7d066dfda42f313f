package io.concordat.raft;

import io.concordat.runtime.internal.Invariant;

/**
 * Holds the present role and makes every change of role. The roles do not know each other: each returns a {@link
 * Transition}. All legal transitions:
 *
 * <pre>
 *   PRE_VOTE   Follower     → PreCandidate   its leader is silent for an election timeout, or its connection was reset
 *              PreCandidate → PreCandidate   no majority answered: a new round
 *              Candidate    → PreCandidate   the election timed out
 *   ELECTION   PreCandidate → Candidate      a majority would vote for it
 *   TAKE_OVER  Follower     → Candidate      its leader transfers the leadership to it
 *   LEAD       Candidate    → Leader         a majority voted for it, itself included once that vote is synced
 *   FOLLOW     any          → Follower       a later term, a leader of this term, a vote given, or a state loss;
 *                                            Leader also: no quorum in contact, its own disk stalls, or its
 *                                            entries reach no majority
 * </pre>
 */
final class Roles {
    private final RaftCore core;
    final LeadershipTransfer transfer;
    private final ForwardedReads forwardedReads;
    private final Acknowledgements acknowledgements = new Acknowledgements();
    private RoleState role;
    private long preVoteRounds;

    Roles(RaftCore core) {
        this.core = core;
        this.transfer = new LeadershipTransfer(core.self, core.log, core.ballot, core.timeout, core.out);
        this.forwardedReads =
                new ForwardedReads(core.leader, core.ballot, core.config.pendingReads(), core.random, core.out);
        this.role = new Follower(core, forwardedReads, acknowledgements);
    }

    RoleState current() {
        return role;
    }

    /** A new role may end at once, as the pre-vote in a group of one member does. */
    void change(Transition first) {
        for (Transition next = first; next != Transition.NONE; next = role.enter()) {
            Invariant.check(allows(next), "an illegal change of roles");
            role.leave();
            role = after(next);
        }
    }

    /** The table above. */
    boolean allows(Transition transition) {
        return switch (transition) {
            case NONE, FOLLOW -> true;
            case PRE_VOTE -> !(role instanceof Leader);
            case ELECTION -> role instanceof PreCandidate;
            case TAKE_OVER -> role instanceof Follower;
            case LEAD -> role instanceof Candidate;
        };
    }

    private RoleState after(Transition transition) {
        return switch (transition) {
            case NONE -> role;
            case FOLLOW -> new Follower(core, forwardedReads, acknowledgements);
            case PRE_VOTE -> new PreCandidate(core, ++preVoteRounds);
            case ELECTION -> new Candidate(core, false);
            case TAKE_OVER -> new Candidate(core, true);
            case LEAD -> new Leader(core, transfer);
        };
    }

    /** Adopts a later term; a leader of an earlier one steps down. */
    void adopt(long later) {
        if (core.recovery.stateLost()) {
            core.ballot.adoptInMemory(later);
        } else {
            core.ballot.adopt(later);
        }
        core.leader.clear();
        if (!(role instanceof Follower)) {
            change(Transition.FOLLOW); // a follower keeps its timer: a term alone does not postpone its election
        }
    }

    /** At the end of every step. A transfer ends only when its result is known, which may be in another role. */
    void settle() {
        transfer.settle(role instanceof Leader, core.leader.node(), core.now());
        if (role instanceof Leader leader) {
            leader.heartbeatIfDue();
            leader.announceIntake();
        }
    }
}
