package io.concordat.raft;

import io.concordat.raft.RaftMessage.HeartbeatReply;
import io.concordat.raft.RaftMessage.PreVote;
import io.concordat.raft.RaftMessage.PreVoteReply;
import io.concordat.raft.RaftMessage.RequestVote;
import io.concordat.raft.RaftMessage.StateReply;
import io.concordat.raft.RaftMessage.StateRequest;
import io.concordat.raft.RaftMessage.VoteReply;

/**
 * The rules for messages that are the same in every role: terms (paper figure 2), requests for votes, and the questions
 * after a state loss. Other messages of the present term go to the present role.
 */
final class PeerMessages implements RaftMessage.Visitor {
    private final RaftCore core;
    private final Roles roles;
    private final Voter voter;

    PeerMessages(RaftCore core, Roles roles) {
        this.core = core;
        this.roles = roles;
        this.voter = new Voter(core.ballot, core.log, core.leader, core.recovery);
    }

    void received(int sender, RaftMessage message) {
        core.timeout.received(sender, message);
        message.accept(sender, this);
    }

    void received(int sender, HealthReport report) {
        received(sender, report.plain());
        if (report.term() == core.term()) {
            roles.current().reported(sender, report);
        }
    }

    private void receivedInTerm(int sender, RaftMessage m) {
        if (m.term() > core.term()) {
            roles.adopt(m.term());
        }
        if (m.term() == core.term() || m instanceof PreVoteReply) {
            if (RaftMessage.ofLeader(m) && roles.current() instanceof Campaign) {
                roles.change(Transition.FOLLOW);
            }
            roles.change(roles.current().received(sender, m));
        } else if (RaftMessage.ofLeader(m) && !core.recovery.stateLost()) {
            core.out.send(sender, new HeartbeatReply(core.term(), 0)); // the term makes a deposed leader step down
        }
    }

    /** Changes neither term nor vote nor timer. */
    @Override
    public void on(int sender, PreVote request) {
        if (voter.answers()) {
            boolean granted = voter.wouldVote(request, core.now())
                    && !(roles.current() instanceof PreCandidate own && own.goesBefore(sender, request));
            core.out.send(sender, new PreVoteReply(core.term(), request.round(), granted));
        }
    }

    @Override
    public void on(int sender, RequestVote request) {
        if (!voter.answers() || voter.ignores(request, core.now())) {
            return;
        }
        if (request.term() > core.term()) {
            roles.adopt(request.term());
        }
        boolean granted = voter.vote(sender, request);
        if (granted) {
            roles.change(Transition.FOLLOW); // restarts the election timer: for a granted vote, never a refused one
        }
        core.out.sendAfterSync(sender, new VoteReply(core.term(), sender, granted), core.ballot.seq());
    }

    @Override
    public void on(int sender, StateRequest request) {
        boolean leads = core.leader.node() == core.self;
        StateReply reply =
                new StateReply(core.term(), core.log.lastIndex(), request.nonce(), leads, core.recovery.stateLost());
        // A term that a crash can undo must not bind the sender.
        core.out.sendAfterSync(sender, reply, core.ballot.seq());
    }

    @Override
    public void on(int sender, StateReply reply) {
        long term = core.recovery.received(sender, reply);
        if (term > core.term()) {
            roles.adopt(term);
        }
    }

    @Override
    public void on(int sender, PreVoteReply message) {
        receivedInTerm(sender, message);
    }

    @Override
    public void on(int sender, VoteReply message) {
        receivedInTerm(sender, message);
    }

    @Override
    public void on(int sender, RaftMessage.AppendEntries message) {
        receivedInTerm(sender, message);
    }

    @Override
    public void on(int sender, RaftMessage.AppendReply message) {
        receivedInTerm(sender, message);
    }

    @Override
    public void on(int sender, RaftMessage.Heartbeat message) {
        receivedInTerm(sender, message);
    }

    @Override
    public void on(int sender, HeartbeatReply message) {
        receivedInTerm(sender, message);
    }

    @Override
    public void on(int sender, RaftMessage.InstallSnapshot message) {
        receivedInTerm(sender, message);
    }

    @Override
    public void on(int sender, RaftMessage.TimeoutNow message) {
        receivedInTerm(sender, message);
    }

    @Override
    public void on(int sender, RaftMessage.ReadIndex message) {
        receivedInTerm(sender, message);
    }

    @Override
    public void on(int sender, RaftMessage.ReadIndexReply message) {
        receivedInTerm(sender, message);
    }
}
