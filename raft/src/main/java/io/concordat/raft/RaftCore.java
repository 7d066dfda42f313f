package io.concordat.raft;

import io.concordat.batch.GroupContext;
import io.concordat.config.Membership;
import io.concordat.config.internal.FaultModel;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.ProtocolStart;
import io.concordat.protocol.SnapshotMark;
import io.concordat.protocol.StepOutput;
import io.concordat.raft.RaftMessage.HeartbeatReply;
import io.concordat.raft.RaftMessage.PreVote;
import io.concordat.raft.RaftMessage.PreVoteReply;
import io.concordat.raft.RaftMessage.RequestVote;
import io.concordat.raft.RaftMessage.StateReply;
import io.concordat.raft.RaftMessage.StateRequest;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.runtime.Invariant;
import java.util.Collection;
import java.util.TreeMap;

/** The state that all roles of one replica share, and the rules that hold in every role. */
final class RaftCore {
    final int self;
    /** After a handover, the member that campaigns without waiting for its timer; else 0. */
    final int firstLeader;

    final GroupContext context;
    final RaftConfig config;
    final ElectionTimeout timeout;
    final RandomSource random;
    final StepOutput out;
    final Ballot ballot;
    final RaftLog log;
    final StateLossRecovery recovery;
    final RaftSnapshots snapshots;
    final Acknowledgements acknowledgements = new Acknowledgements();
    final LeadershipTransfer transfer = new LeadershipTransfer(this);
    final ApplyCursor applying;
    private final RaftMessage.Visitor fromPeers = new FromPeers();
    private final Voter voter = new Voter(this);
    private final TreeMap<Integer, Long> incarnations = new TreeMap<>();
    private RoleState role;
    private int leader;
    private boolean avoidsLeading;
    private long leaderContact;
    private boolean leaderGone;
    private boolean leaderSigned;
    /** The highest commit index that a leader has reported to this incarnation; -1 before the first report. */
    private long reportedCommit = -1;

    private long now = Long.MIN_VALUE;
    private long leaseBoundUntil;
    private boolean full;
    private long storedWhileFull;
    private long lastWriteNanos;
    private long tokens;
    private long rounds;
    private long nonce;

    RaftCore(ProtocolStart start, StepOutput out) {
        this.self = start.self();
        this.firstLeader = start.firstLeader();
        this.context = start.context();
        this.config = RaftConfig.of(start.settings(), start.limits());
        this.timeout = new ElectionTimeout(config.electionNanos());
        this.random = start.random();
        this.out = out;
        this.ballot = new Ballot(start.hardState(), out);
        this.log = new RaftLog(start, config, out);
        this.recovery = new StateLossRecovery(this, start.recovery());
        this.applying = new ApplyCursor(log, config, out, start.executed());
        this.snapshots = new RaftSnapshots(this);
        this.role = new Follower(this);
    }

    RoleState role() {
        return role;
    }

    long term() {
        return ballot.term();
    }

    int leader() {
        return leader;
    }

    Membership members() {
        return log.members;
    }

    long now() {
        return now;
    }

    void now(long nanos) {
        if (now == Long.MIN_VALUE) {
            // The previous incarnation may have been bound. A lease of an earlier epoch answers no read any more.
            leaseBoundUntil = nanos;
            if (firstLeader == 0) {
                bindToLease(nanos);
            }
        }
        now = nanos;
    }

    /** With leases, only a successor chosen by the leader gets a vote during the next election timeout. */
    private void bindToLease(long from) {
        if (config.leaseNanos() > 0) {
            leaseBoundUntil = from + config.agreedElectionNanos();
        }
    }

    /** Whether some leader, of whatever term, may hold a lease that relies on this replica. */
    boolean boundByLease() {
        return config.leaseNanos() > 0 && !isOnlyMember() && now < leaseBoundUntil;
    }

    boolean isFull() {
        return full;
    }

    void diskSpace(boolean nowFull) {
        if (nowFull != full) {
            storedWhileFull = 0;
        }
        full = nowFull;
    }

    /** Whether the reserve of a full disk has room for {@code bytes} of entries that the group needs. */
    boolean takeFromReserve(int bytes) {
        boolean room = storedWhileFull + bytes <= RaftConfig.FROM_RESERVE_BYTES;
        storedWhileFull += room ? bytes : 0;
        return room;
    }

    long nextToken() {
        return ++tokens;
    }

    /** Unique also across incarnations, except with a probability of 2^-64. */
    long nextNonce() {
        nonce = nonce == 0 ? random.nextLong() : nonce + 1;
        return nonce;
    }

    long nextRound() {
        return ++rounds;
    }

    /** Random in [timeout, 2 timeout), drawn anew each time, so that two candidates do not collide for ever. */
    long electionTimeout() {
        return timeout.nanos() + random.nextLong(timeout.nanos());
    }

    boolean isMajority(Collection<Integer> granted) {
        long votes = granted.stream().filter(members()::contains).count();
        return votes >= FaultModel.CRASH.quorum(members().members().size());
    }

    boolean isOnlyMember() {
        return members().members().size() == 1 && members().contains(self);
    }

    /** Whether this replica could lead: a member with all of its state, whose disk keeps up. */
    void avoidLeading(boolean avoids) {
        avoidsLeading = avoids;
    }

    boolean mayCampaign() {
        return members().contains(self)
                && recovery.mayCampaign()
                && !diskStalls()
                && !avoidsLeading
                && term() < RaftMessage.MAX_TERM - 1;
    }

    boolean diskStalls() {
        return log.writes.stallNanos(now) >= timeout.nanos();
    }

    /** How long the disk has taken for its last write, or is taking for the present one. */
    long diskDelay() {
        return Math.max(lastWriteNanos, log.writes.stallNanos(now));
    }

    /** By how much the leader's next heartbeat is late. */
    long leaderDelay() {
        return now - leaderContact - config.heartbeatNanos();
    }

    /** Whether the leader sent something within the shortest election timeout: then no candidate is supported. */
    boolean leaderAlive() {
        return leader == self || (leader != 0 && !leaderGone && now - leaderContact < config.electionNanos());
    }

    /**
     * Whether {@code node}, which sent a message as leader of this term, is accepted as leader. Two nodes that send
     * signed entries in one term: one of them is Byzantine. The first one stays, because this replica has made promises
     * to it. A heartbeat is not signed: it never replaces a leader, and a signed message replaces it.
     */
    boolean acceptLeader(int node, boolean signed) {
        if (leader != 0 && leader != node) {
            if (signed && leaderSigned) {
                out.add(new Effect.ReportByzantine(node, "leads term " + term() + ", which node " + leader + " leads"));
            }
            if (!signed || leaderSigned) {
                return false;
            }
        }
        leaderSigned = signed || (leaderSigned && leader == node);
        leader = node;
        leaderContact = now;
        leaderGone = false;
        bindToLease(now);
        return true;
    }

    /** Whether a shared heartbeat of {@code node} is news of the leader. It never makes a node the leader. */
    boolean leaderHeard(int node, long nanos) {
        boolean news = node == leader && !leaderGone && nanos > leaderContact;
        leaderContact = news ? nanos : leaderContact;
        return news;
    }

    /** Not for heartbeats: their commit index ends where the log of this replica is known to match. */
    void leaderCommitted(long index) {
        reportedCommit = Math.max(reportedCommit, index);
    }

    /** Whether a leader has reported its commit index, and was in contact within the longest election timeout. */
    boolean followsLeader() {
        return reportedCommit >= 0 && !leaderGone && now - leaderContact < 2 * timeout.nanos();
    }

    /** Entries of earlier terms count: a new leader commits them with its first own entry (paper section 5.4.2). */
    long catchUpIndex() {
        long earlier = log.terms.lastWithTermAtMost(log.lastIndex(), term() - 1);
        return Math.max(Math.max(log.commit(), reportedCommit), earlier);
    }

    /** The role is the leader's from now on. */
    void lead() {
        leader = self;
        leaderSigned = true;
    }

    void clearLeader() {
        leader = 0;
    }

    /** Why an election timer ran out; empty without a leader. */
    String leaderSilence() {
        if (leader == 0) {
            return "";
        }
        return leaderGone
                ? "the process of node " + leader + " has ended"
                : "node " + leader + " has sent nothing for " + (now - leaderContact) / 1_000_000 + " ms";
    }

    void become(RoleState next) {
        Invariant.check(role.mayBecome(next), "an illegal change of roles");
        role.leave();
        role = next;
        next.enter();
    }

    /** Adopts a later term; a leader of an earlier one steps down. */
    void adopt(long later) {
        if (recovery.stateLost()) {
            ballot.adoptInMemory(later);
        } else {
            ballot.adopt(later);
        }
        leader = 0;
        if (!(role instanceof Follower)) {
            become(new Follower(this)); // a follower keeps its timer: a term alone does not postpone its election
        }
    }

    /** There is proof that this replica's disk lost something that it had promised. */
    void stateLost(String reason) {
        if (role instanceof Leader) {
            leader = 0;
        }
        recovery.begin(reason);
        become(new Follower(this));
    }

    /** Whether the leader holds an acknowledgement of this replica that its log does not support: a state loss. */
    boolean lacksAcknowledged(long acknowledged) {
        if (recovery.stateLost() || acknowledged <= Math.max(log.lastIndex(), recovery.knownAcknowledged())) {
            return false;
        }
        stateLost("entry " + acknowledged + " was acknowledged, the log ends at " + log.lastIndex());
        return true;
    }

    void received(int sender, RaftMessage message) {
        timeout.received(sender, message);
        message.accept(sender, fromPeers);
    }

    private void receivedInTerm(int sender, RaftMessage m) {
        if (m.term() > term()) {
            adopt(m.term());
        }
        if (m.term() == term() || m instanceof PreVoteReply) {
            role.received(sender, m);
        } else if (RaftMessage.ofLeader(m) && !recovery.stateLost()) {
            out.send(sender, new HeartbeatReply(term(), 0)); // the term makes a deposed leader step down
        }
    }

    void connected(Event.PeerConnected event) {
        Long before = incarnations.put(event.node(), event.incarnation());
        role.connected(event.node(), before != null && before != event.incarnation());
    }

    void unreachable(Event.PeerUnreachable event) {
        leaderGone |= event.reset() && event.node() == leader;
        transfer.unreachable(event.node());
        role.unreachable(event.node(), event.reset());
    }

    void paused(long nanos) {
        log.writes.paused(nanos);
        role.paused(nanos);
    }

    void writeDone(long seq) {
        lastWriteNanos = log.writes.stallNanos(now);
        timeout.written(lastWriteNanos);
        log.writes.done(seq);
        log.cache.evict(log.durable());
        role.synced();
    }

    void logRead(Event.LogRead read) {
        if (!applying.read(read.token(), read.entries())) {
            role.logRead(read);
        }
    }

    /** A snapshot is durable here: one of the own state, or one that was fetched. */
    void snapshotReady(SnapshotMark mark) {
        if (mark.index() <= applying.submitted()) {
            snapshots.taken(mark);
        } else {
            snapshots.fetched(mark);
        }
    }

    /** {@code mark} has replaced the log; its state will be swapped in before anything after it is executed. */
    void installed(SnapshotMark mark) {
        applying.restart(mark.index());
        acknowledgements.logReplaced();
    }

    /** At the end of every step: whatever became both committed and durable is executed. */
    void finishStep() {
        snapshots.settle();
        applying.advance(nextToken());
    }

    /** Ends this leadership or candidacy. Clients find the next leader. */
    void stepDown() {
        leader = 0;
        become(new Follower(this));
    }

    void refuseRead(long id) {
        out.add(new Effect.RefuseRead(id));
    }

    /** Every role answers the first four messages alike. The others go to the current role. */
    private final class FromPeers implements RaftMessage.Visitor {
        @Override
        public void on(int sender, PreVote request) {
            voter.preVote(sender, request);
        }

        @Override
        public void on(int sender, RequestVote request) {
            voter.requestVote(sender, request);
        }

        @Override
        public void on(int sender, StateRequest request) {
            boolean leads = leader == self;
            StateReply reply = new StateReply(term(), log.lastIndex(), request.nonce(), leads, recovery.stateLost());
            out.sendAfterSync(sender, reply, ballot.seq()); // a term that a crash can undo must not bind the sender
        }

        @Override
        public void on(int sender, StateReply reply) {
            recovery.received(sender, reply);
        }

        @Override
        public void on(int sender, PreVoteReply message) {
            receivedInTerm(sender, message);
        }

        @Override
        public void on(int sender, RaftMessage.VoteReply message) {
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
}
