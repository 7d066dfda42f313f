package io.concordat.raft;

import io.concordat.batch.LogEntry;
import io.concordat.bytes.Hash;
import io.concordat.protocol.Effect;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.Protocol.Role;
import io.concordat.protocol.SnapshotMark;
import io.concordat.raft.RaftMessage.AppendEntries;
import io.concordat.raft.RaftMessage.AppendReply;
import io.concordat.raft.RaftMessage.Heartbeat;
import io.concordat.raft.RaftMessage.HeartbeatReply;
import io.concordat.raft.RaftMessage.InstallSnapshot;
import io.concordat.raft.RaftMessage.Position;
import io.concordat.raft.RaftMessage.ReadIndexReply;
import io.concordat.raft.RaftMessage.TimeoutNow;
import io.concordat.raft.RaftMessage.Verdict;
import java.util.List;

/**
 * Stores the entries of the leader of its term, and starts an election when that leader is silent. A replica that
 * recovers from a state loss also runs as a follower.
 */
final class Follower implements RoleState {
    private static final long UNSET = Long.MIN_VALUE;
    /** On probation, a replica campaigns so many election timeouts late: by then the others have had their chance. */
    private static final int RELUCTANCE = 2;
    /** In election timeouts. As a leader, a replica that executes later than this would keep all clients waiting. */
    private static final int EXECUTION_LAG = 4;

    private final RaftCore core;
    private final ForwardedReads reads;
    private final Acknowledgements acknowledgements;
    private long deadline = UNSET;

    Follower(RaftCore core, ForwardedReads reads, Acknowledgements acknowledgements) {
        this.core = core;
        this.reads = reads;
        this.acknowledgements = acknowledgements;
    }

    @Override
    public Role role() {
        return core.recovery.stateLost() ? Role.RECOVERY : Role.FOLLOWER;
    }

    @Override
    public Transition enter() {
        restartTimer();
        return Transition.NONE;
    }

    private void restartTimer() {
        deadline = core.now() + core.electionTimeout();
    }

    /**
     * At the first tick. A replica that has waited for its turn has received messages meanwhile, so that wait counts as
     * silence of a leader. The other members may get their turns at the same moment, and must not all campaign at once.
     */
    private void startTimer(long now) {
        deadline = core.startedAt() + core.electionTimeout();
        if (core.firstLeader == core.self && core.term() == 0) {
            deadline = now;
        } else if (deadline < now) {
            deadline = soon();
        }
    }

    private long soon() {
        return core.now() + core.random.nextLong(RaftConfig.RESET_WAIT_NANOS);
    }

    @Override
    public Transition tick() {
        long now = core.now();
        if (deadline == UNSET) {
            startTimer(now);
        }
        reads.tick(now, core.timeout.nanos());
        if (core.leader.node() != 0) {
            core.timeout.observe(core.leader.delay(now), now);
        }
        long due = deadline + (core.onProbation() ? RELUCTANCE * core.timeout.nanos() : 0);
        if ((now < due && !core.isOnlyMember()) || core.leader.leaseBinds(now)) {
            return Transition.NONE;
        }
        if (core.mayCampaign()) {
            core.out.because(core.leader.silence(now));
            return Transition.PRE_VOTE;
        }
        if (now >= deadline) {
            restartTimer();
        }
        return Transition.NONE;
    }

    @Override
    public Transition received(int sender, RaftMessage message) {
        if (message instanceof ReadIndexReply reply) {
            if (reads.answered(sender, reply)) {
                // The index is committed, and the read need not wait for a heartbeat to say so.
                core.leader.committed(reply.index());
                core.log.commitTo(Math.min(reply.index(), acknowledgements.verified(core.term())));
            }
        } else if (message instanceof TimeoutNow request) {
            return takeOver(sender, request);
        } else if (message instanceof AppendEntries append) {
            return fromLeader(sender, append, append.acknowledged());
        } else if (message instanceof InstallSnapshot offer) {
            return fromLeader(sender, offer, offer.acknowledged());
        } else if (message instanceof Heartbeat beat) {
            return fromLeader(sender, beat, beat.acknowledged());
        }
        return Transition.NONE;
    }

    /** {@code acknowledged}: what the leader has on record of this replica. A shorter log proves a state loss. */
    private Transition fromLeader(int sender, RaftMessage message, long acknowledged) {
        if (!core.leader.accept(sender, message instanceof RaftMessage.Signed, core.term(), core.now())) {
            return Transition.NONE;
        }
        restartTimer();
        if (core.recovery.beginIfLacking(acknowledged)) {
            return Transition.FOLLOW;
        }
        if (message instanceof AppendEntries append) {
            core.leader.committed(append.commit());
            append(sender, append);
        } else if (message instanceof InstallSnapshot offer) {
            core.leader.committed(offer.mark().index());
            offered(sender, offer);
        } else if (message instanceof Heartbeat beat) {
            heartbeat(sender, beat);
        }
        return Transition.NONE;
    }

    private void heartbeat(int sender, Heartbeat beat) {
        // The leader's commit index applies only to the part of the log that this leader has shown to match.
        core.log.commitTo(Math.min(beat.index(), acknowledgements.verified(core.term())));
        acknowledge(sender);
        if (!core.recovery.stateLost()) {
            HeartbeatReply reply = new HeartbeatReply(core.term(), beat.round(), core.isFull());
            boolean lags = core.applying.lags(EXECUTION_LAG * core.timeout.nanos(), core.now());
            boolean fit = core.mayCampaign() && !core.onProbation() && !lags;
            core.out.send(sender, fit ? reply : new HealthReport.Unfit(reply));
        }
    }

    @Override
    public void reported(int sender, HealthReport report) {
        if (report instanceof HealthReport.Behind behind && sender == core.leader.node()) {
            core.leader.committed(behind.commit());
        }
    }

    @Override
    public boolean electing() {
        return core.leader.node() == 0 && core.term() > core.termAtStart;
    }

    /** The election timer runs with full precision, or followers would campaign at the same time. */
    @Override
    public boolean idle() {
        return deadline != UNSET
                && deadline - core.now() > core.config.mostPerTickNanos()
                && !core.recovery.stateLost();
    }

    @Override
    public boolean quiescent() {
        // Only the replies to heartbeats tell the leader of a probation.
        return core.leader.alive(core.now()) && reads.isEmpty() && !core.onProbation();
    }

    @Override
    public void heardFrom(int node, long nanos) {
        if (core.leader.heardFrom(node, nanos)) {
            core.timeout.observe(0, core.now()); // a sleeping group gets no ticks
            deadline = nanos + core.electionTimeout();
        }
    }

    /** A question confirms the term ({@link LeaderReads}), which a replica that has lost its state cannot do. */
    void readRequested(long id) {
        if (core.recovery.stateLost()) {
            core.out.add(new Effect.RefuseRead(id));
        } else {
            reads.ask(id, core.now());
        }
    }

    @Override
    public void leave() {
        reads.refuseAll();
    }

    /**
     * Leadership transfer: replicas that still receive the old leader's heartbeats refuse a pre-vote (thesis §4.2.3).
     */
    private Transition takeOver(int sender, TimeoutNow request) {
        LogTail tail = core.log.tail();
        boolean complete = tail.term() == request.lastTerm() && tail.index() == request.index();
        if (sender == core.leader.node() && complete && core.mayCampaign()) {
            core.out.because("node " + sender + " transfers its leadership");
            return Transition.TAKE_OVER;
        }
        return Transition.NONE;
    }

    private void append(int sender, AppendEntries message) {
        RaftLog log = core.log;
        String contradiction = log.contradiction(message);
        if (contradiction != null) {
            core.out.add(new Effect.ReportByzantine(sender, contradiction));
            return;
        }
        acknowledgements.from(core.term(), message.session());
        Position previous = message.previous();
        if (previous.index() < log.boundary().index()) {
            matched(sender, Position.of(log.boundary()), 0); // everything up to there is committed, so it matches
            return;
        }
        if (!log.matches(previous)) {
            long hint = log.terms.lastWithTermAtMost(previous.index(), previous.term());
            answer(sender, Verdict.REFUSED, new Position(previous.index(), log.terms.at(hint), Hash.ZERO), hint);
            return;
        }
        List<LogEntry> entries = message.entries();
        if (core.isFull() && !entries.isEmpty()) {
            entries = fitting(message);
            if (entries.isEmpty()) {
                return; // neither stored nor acknowledged; the leader sends it again until there is room
            }
        }
        log.store(entries);
        Position last = entries.isEmpty() ? previous : Position.of(entries.get(entries.size() - 1));
        matched(sender, last, message.commit());
    }

    /** The logs match up to {@code at}, and the leader has committed {@code commit}. */
    private void matched(int sender, Position at, long commit) {
        acknowledgements.matched(at);
        // Up to what this message has shown to match, never up to our own last entry.
        core.log.commitTo(Math.min(commit, at.index()));
        if (!acknowledge(sender) && at.index() <= core.log.durable()) {
            answer(sender, accepted(), at, 0);
        }
    }

    /** The leader's log begins after the end of this one, according to the leader. */
    private void offered(int sender, InstallSnapshot offer) {
        RaftLog log = core.log;
        Position position = Position.of(offer.mark().id().position());
        String contradiction = log.contradiction(position);
        if (contradiction != null) {
            core.out.add(new Effect.ReportByzantine(sender, contradiction));
            return;
        }
        acknowledgements.from(core.term(), offer.session());
        if (core.snapshots.isSwapping(offer.mark())) {
            return; // acknowledged when the state is swapped in
        }
        if (position.index() < log.boundary().index()) {
            matched(sender, Position.of(log.boundary()), 0);
        } else if (log.terms.at(position.index()) == position.term()) {
            matched(sender, position, position.index());
        } else {
            core.snapshots.offered(sender, offer.mark());
        }
    }

    /** The state of {@code mark} will be swapped in before anything after it is executed. */
    void fetched(SnapshotMark mark) {
        if (core.snapshots.install(mark)) {
            core.applying.restart(mark.index());
            acknowledgements.logReplaced();
        }
    }

    /** A snapshot has replaced log and state up to {@code position}. */
    void installed(LogTail position) {
        acknowledgements.matched(Position.of(position));
        acknowledgeDurable();
    }

    /** No member can supply the snapshot at {@code position}: the leader may offer another one. */
    void declineSnapshot(LogTail position) {
        if (core.leader.node() != 0) {
            LogTail tail = core.log.tail();
            Position refused = new Position(position.index(), tail.term(), Hash.ZERO);
            answer(core.leader.node(), Verdict.REFUSED, refused, tail.index());
        }
    }

    /**
     * What a full disk still stores: entries it has, the empty one that opens a term, and a few missing ones of earlier
     * terms. Without these the leader of a group with full disks could not commit its first entry, nor answer a read.
     */
    private List<LogEntry> fitting(AppendEntries message) {
        int count = 0;
        for (LogEntry entry : message.entries()) {
            boolean fits = entry.index() <= core.log.lastIndex()
                    || entry.batch().bundles().isEmpty()
                    || (entry.term() < message.term() && core.takeFromReserve(entry.size()));
            if (!fits) {
                break;
            }
            count++;
        }
        return message.entries().subList(0, count);
    }

    /** Acknowledges what has become durable since the last time; returns whether there was anything. */
    private boolean acknowledge(int leader) {
        Position reached = acknowledgements.advance(core.term(), core.log.durable());
        Position known = acknowledgements.durable(core.term());
        if (core.recovery.refilled(known == null ? -1 : known.index())) {
            core.ballot.recovered(core.self);
            reached = known;
        }
        if (reached == null) {
            return false;
        }
        answer(leader, accepted(), reached, 0);
        return true;
    }

    private Verdict accepted() {
        return core.recovery.stateLost() ? Verdict.RECOVERING : Verdict.ACCEPTED;
    }

    private void answer(int leader, Verdict verdict, Position at, long hint) {
        long afterSeq = Math.max(core.ballot.seq(), core.log.writes.doneSeq());
        long session = acknowledgements.session();
        core.out.sendAfterSync(leader, new AppendReply(core.term(), verdict, at, hint, session), afterSeq);
    }

    @Override
    public Transition synced() {
        acknowledgeDurable();
        return Transition.NONE;
    }

    private void acknowledgeDurable() {
        if (core.leader.node() != 0) {
            acknowledge(core.leader.node());
        }
    }

    @Override
    public void postpone(long nanos) {
        if (deadline != UNSET) {
            deadline += nanos;
        }
    }

    @Override
    public void unreachable(int node, boolean reset) {
        if (reset && node == core.leader.node() && deadline != UNSET) {
            deadline = Math.min(deadline, soon());
        }
    }
}
