package io.concordat.raft;

import io.concordat.config.Membership.Member;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.Protocol.Role;
import io.concordat.protocol.StepOutput;
import io.concordat.raft.RaftMessage.PreVote;
import io.concordat.raft.RaftMessage.PreVoteReply;
import io.concordat.raft.RaftMessage.RequestVote;
import io.concordat.raft.RaftMessage.VoteReply;
import io.concordat.runtime.Invariant;
import java.util.TreeSet;

/**
 * Elections (paper §5.2, thesis §9.6). {@link PreCandidate} and {@link Candidate} ask for votes, {@link Voter} gives
 * them, {@link Ballot} makes them durable first.
 */
final class Voting {
    private Voting() {}

    /** The current term and the vote in it, changed together and written together. */
    static final class Ballot {
        private final StepOutput out;
        private long term;
        private int vote;
        private long seq;

        Ballot(HardState start, StepOutput out) {
            this.out = out;
            this.term = start.term();
            this.vote = start.vote();
        }

        long term() {
            return term;
        }

        int vote() {
            return vote;
        }

        /** The write that makes term and vote durable; 0 when they were on disk from the start. */
        long seq() {
            return seq;
        }

        /** Adopts a later term, in which this replica has not voted. */
        void adopt(long later) {
            adoptInMemory(later);
            persist();
        }

        /**
         * A replica that lost its state writes no term and vote until it has recovered: the next start would take them
         * for complete.
         */
        void adoptInMemory(long later) {
            Invariant.check(later > term, "term %d adopted after %d", later, term);
            term = later;
            vote = 0;
        }

        void grant(int candidate) {
            Invariant.check(vote == 0 || vote == candidate, "vote for %d after a vote for %d", candidate, vote);
            if (vote == 0) {
                vote = candidate;
                persist();
            }
        }

        /** Begins the next term with a vote for this replica. */
        void campaign(int self) {
            adoptInMemory(term + 1);
            vote = self;
            persist();
        }

        /** After a state loss, the vote in this term may have been given before, so it must not be given again. */
        void recovered(int self) {
            vote = vote == 0 ? self : vote;
            persist();
        }

        private void persist() {
            seq = out.write(new HardState(term, vote));
        }
    }

    /** Asks all other members, again and again, until a majority agrees, a leader appears or the time is up. */
    abstract static sealed class Campaign implements RoleState {
        final RaftCore core;
        private final TreeSet<Integer> granted = new TreeSet<>();
        private long deadline;
        private long askAgainAt;

        Campaign(RaftCore core) {
            this.core = core;
        }

        /** What this role asks for, given the end of its log. */
        abstract void ask(int member, LogTail tail);

        /** What follows when a majority has agreed. */
        abstract RoleState won();

        /** No majority has agreed in time. */
        abstract void ranOut();

        @Override
        public Role role() {
            return Role.CANDIDATE;
        }

        @Override
        public void enter() {
            core.clearLeader();
            deadline = core.now() + core.electionTimeout();
        }

        void askAll() {
            askAgainAt = core.now() + core.config.promptNanos();
            LogTail tail = core.log.tail();
            for (Member member : core.members().members()) {
                if (member.node() != core.self && !granted.contains(member.node())) {
                    ask(member.node(), tail);
                }
            }
        }

        /** Whether this replica's own vote is durable. It counts, and is sent, only then. */
        boolean ownVoteSynced() {
            return true;
        }

        @Override
        public void tick() {
            if (core.now() >= deadline) {
                ranOut();
                core.become(core.mayCampaign() ? new PreCandidate(core) : new Follower(core));
            } else if (core.now() >= askAgainAt && ownVoteSynced()) {
                askAll();
            }
        }

        /** Many groups without a quorum must not keep the node busy. The timer keeps its precision. */
        @Override
        public boolean idle() {
            return deadline - core.now() > core.config.idleNanos();
        }

        /** Each voter counts once, and only if it is a member. Returns whether this decides the campaign. */
        boolean granted(int voter) {
            granted.add(voter);
            boolean majority = ownVoteSynced() && core.isMajority(granted);
            if (majority) {
                core.become(won());
            }
            return majority;
        }

        @Override
        public void received(int sender, RaftMessage message) {
            if (RaftMessage.ofLeader(message)) {
                core.become(new Follower(core));
                core.role().received(sender, message);
            }
        }
    }

    /** Asks whether it would be elected before it disturbs the group with a new term (thesis §9.6). */
    static final class PreCandidate extends Campaign {
        private final long round;

        PreCandidate(RaftCore core) {
            super(core);
            this.round = core.nextRound();
        }

        @Override
        public void enter() {
            super.enter();
            if (!granted(core.self)) {
                askAll();
            }
        }

        @Override
        void ask(int member, LogTail tail) {
            core.out.send(member, new PreVote(core.term(), round, tail.term(), tail.index()));
        }

        @Override
        RoleState won() {
            return new Candidate(core, false);
        }

        @Override
        void ranOut() {
            core.timeout.preVoteRanOut(round);
        }

        @Override
        public void tick() {
            if (core.mayCampaign()) {
                super.tick();
            } else {
                core.become(new Follower(core));
            }
        }

        @Override
        public void received(int sender, RaftMessage message) {
            super.received(sender, message);
            // A reply to an earlier round says nothing about the present.
            if (message instanceof PreVoteReply reply
                    && reply.granted()
                    && reply.round() == round
                    && core.mayCampaign()) {
                granted(sender);
            }
        }
    }

    /** Collects votes in a new term. Its own vote counts, and others see it, only after it is durable. */
    static final class Candidate extends Campaign {
        private final boolean transfer;

        /** {@code transfer}: the leader has requested this election. */
        Candidate(RaftCore core, boolean transfer) {
            super(core);
            this.transfer = transfer;
        }

        @Override
        public void enter() {
            super.enter();
            core.ballot.campaign(core.self);
            askAll();
        }

        @Override
        void ask(int member, LogTail tail) {
            RequestVote request = new RequestVote(core.term(), tail.term(), tail.index(), transfer);
            core.out.sendAfterSync(member, request, core.ballot.seq());
        }

        @Override
        RoleState won() {
            return new Leader(core);
        }

        @Override
        void ranOut() {
            core.timeout.termRanOut(core.term());
        }

        @Override
        boolean ownVoteSynced() {
            return core.log.writes.isDone(core.ballot.seq());
        }

        @Override
        public void synced() {
            if (ownVoteSynced()) {
                granted(core.self);
            }
        }

        @Override
        public void received(int sender, RaftMessage message) {
            super.received(sender, message);
            if (message instanceof VoteReply reply && reply.granted() && reply.candidate() == core.self) {
                granted(sender);
            }
        }
    }

    /**
     * Decides who gets this replica's vote. The candidate need not be in this replica's configuration: that may be the
     * older one, and a refusal could leave the group without a leader.
     */
    static final class Voter {
        private final RaftCore core;

        Voter(RaftCore core) {
            this.core = core;
        }

        /** Changes neither term nor vote nor timer. */
        void preVote(int sender, PreVote request) {
            if (core.recovery.stateLost()) {
                return;
            }
            boolean granted = request.term() >= core.term()
                    && !core.leaderAlive()
                    && !core.boundByLease()
                    && holdsOurLog(request.lastTerm(), request.index());
            core.out.send(sender, new PreVoteReply(core.term(), request.round(), granted));
        }

        void requestVote(int sender, RequestVote request) {
            if (core.recovery.stateLost()) {
                return;
            }
            if (request.term() >= core.term() && core.boundByLease() && !request.transfer()) {
                return; // a leader's lease may rely on this replica, and only that leader can release it
            }
            if (request.term() > core.term()) {
                if (core.leaderAlive() && !request.transfer()) {
                    return; // a leader is at work: not even the term is adopted (thesis §4.2.3)
                }
                core.adopt(request.term());
            }
            boolean free = core.ballot.vote() == 0 || core.ballot.vote() == sender;
            boolean granted = request.term() == core.term()
                    && free
                    && core.leader() == 0
                    && holdsOurLog(request.lastTerm(), request.index());
            if (granted) {
                core.ballot.grant(sender);
                core.become(new Follower(core)); // restarts the election timer: for a granted vote, never a refused one
            }
            VoteReply reply = new VoteReply(core.term(), sender, granted);
            core.out.sendAfterSync(sender, reply, core.ballot.seq());
        }

        private boolean holdsOurLog(long lastTerm, long lastIndex) {
            return isUpToDate(lastTerm, lastIndex, core.log.tail()) && core.recovery.mayVoteFor(lastTerm, lastIndex);
        }

        /** Whether a log that ends there is at least as complete as one that ends at {@code other} (paper §5.4.1). */
        static boolean isUpToDate(long lastTerm, long lastIndex, LogTail other) {
            return lastTerm != other.term() ? lastTerm > other.term() : lastIndex >= other.index();
        }
    }
}
