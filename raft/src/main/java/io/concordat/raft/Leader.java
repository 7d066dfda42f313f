package io.concordat.raft;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Hash;
import io.concordat.config.Membership.Member;
import io.concordat.config.internal.FaultModel;
import io.concordat.protocol.ClusterTime;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol.Role;
import io.concordat.raft.LeaderReads.Question;
import io.concordat.raft.RaftMessage.AppendReply;
import io.concordat.raft.RaftMessage.Heartbeat;
import io.concordat.raft.RaftMessage.HeartbeatReply;
import io.concordat.raft.RaftMessage.ReadIndex;
import io.concordat.raft.RaftMessage.ReadIndexReply;
import io.concordat.raft.RaftMessage.Verdict;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Orders proposals, replicates them, commits what a majority holds ({@link #advanceCommit}) and confirms reads. Steps
 * down in {@link #tick} without a quorum or if it holds up the group, and in {@link Roles#adopt} for a later term.
 */
final class Leader implements RoleState {
    /** After so many election timeouts without contact, a follower gets a snapshot when it returns. */
    private static final int CONTACT = 8;

    /** After so many election timeouts in which its entries reach no majority, a leader makes way. */
    private static final int STARVATION = 3;
    /** A follower that has been fit to lead for so many election timeouts is not just having a good moment. */
    private static final int PROVEN_FIT = 10;

    private static final Effect.Intake NO_SPACE = new Effect.Intake(Effect.Proposals.NO_SPACE, 0);

    private final RaftCore core;
    private final TreeMap<Integer, FollowerProgress> followers = new TreeMap<>();
    private final LeadershipTransfer transfer;
    private final Replication replication;
    private final LeaderReads reads;
    private final QuickMajority quick;
    private final LeaderDisk disk;
    private final int patience;
    private ClusterTime time;
    private final List<Integer> voters;
    /** The end of the last sleep. No follower has owed an answer for longer. */
    private long askingSince;

    private long firstOwn;
    private long heartbeatAt;
    private long tickedAt;
    private long committedAt;
    private long lastCommitNanos;
    private long yieldAt = Long.MIN_VALUE;
    private Effect.Intake announced = Effect.Intake.OPEN;

    Leader(RaftCore core, LeadershipTransfer transfer) {
        this.core = core;
        this.transfer = transfer;
        this.replication = new Replication(core.term(), core.log, core.config, core.out, core::nextToken);
        this.reads = new LeaderReads(core.config.pendingReads(), core.config.leaseNanos());
        this.voters = core.members().members().stream().map(Member::node).toList();
        this.quick = new QuickMajority(
                voters.stream().filter(node -> node != core.self).toList(), core.config.heartbeatNanos());
        this.disk = new LeaderDisk(core.log, core.config);
        this.patience = STARVATION * core.fitness.patience(core.now());
        this.time = new ClusterTime(core.log.lastProposedNanos(), core.now());
    }

    @Override
    public Role role() {
        return Role.LEADER;
    }

    @Override
    public Transition enter() {
        core.leader.lead();
        firstOwn = core.log.lastIndex() + 1;
        tickedAt = core.now();
        askingSince = core.now();
        for (int node : voters) {
            if (node != core.self) {
                followers.put(node, new FollowerProgress(firstOwn, core.config.windowBytes(), core.now()));
            }
        }
        // Entries of earlier terms are committed only together with one of this term (paper §5.4.2, §8).
        append(0, List.of());
        heartbeat();
        return Transition.NONE;
    }

    private void append(long wallMillis, List<Bundle> bundles) {
        RaftLog log = core.log;
        if (log.commit() == log.lastIndex()) {
            committedAt = core.now();
        }
        long proposed = Math.max(log.lastProposedNanos(), time.at(core.now()));
        Batch batch = Batch.of(log.lastIndex() + 1, proposed, wallMillis, bundles);
        log.append(LogChain.append(log.tail().hash(), core.term(), batch, core.context));
        disk.appended(core.now());
        followers.forEach((node, progress) -> replication.replicate(node, progress, core.now()));
    }

    void proposed(Event.Proposed proposal) {
        if (!intake().taken()) {
            core.out.add(new Effect.Refused(proposal.proposalId()));
            return;
        }
        core.out.add(new Effect.Accepted(proposal.proposalId(), core.log.lastIndex() + 1, core.term()));
        append(proposal.wallMillis(), proposal.bundles());
    }

    /** After every event, because under load a tick waits behind many of them. */
    void heartbeatIfDue() {
        if (core.now() >= heartbeatAt) {
            heartbeat();
        } else if (!reads.isEmpty() && quick.isLate(reads.awaitedRound(), core.now())) {
            sendHeartbeats();
        }
    }

    /** Under load it adds no heartbeat, because further entries carry the commit index. */
    void announceCommit() {
        if (core.log.commit() == core.log.lastIndex()) {
            heartbeatAt = core.now();
        }
    }

    /** Reports when the leader begins or ends to hold or refuse proposals. */
    void announceIntake() {
        Effect.Intake now = intake();
        if (now.equals(announced)) {
            return;
        }
        if (announced.proposals() == Effect.Proposals.NO_SPACE) {
            // No client could renew its session meanwhile, so cluster time must not have advanced.
            time = new ClusterTime(core.log.lastProposedNanos(), core.now());
        }
        announced = now;
        core.out.add(now);
    }

    private Effect.Intake intake() {
        int successor = transfer.successor();
        if (successor != 0) {
            return new Effect.Intake(Effect.Proposals.HELD, successor);
        }
        return lacksSpace() ? NO_SPACE : Effect.Intake.OPEN;
    }

    /** Whether this disk is full, or so many others that nothing could be committed. */
    private boolean lacksSpace() {
        int haveSpace = voters.size();
        for (FollowerProgress progress : followers.values()) {
            haveSpace -= progress.isFull() ? 1 : 0;
        }
        return core.isFull() || haveSpace < FaultModel.CRASH.quorum(voters.size());
    }

    /** With a full disk this leader can only serve reads, and with a slow one it sets the pace of the group. */
    private void yieldForDisk() {
        if ((core.isFull() || disk.staysSlow()) && core.now() >= yieldAt && !transfer.inProgress()) {
            int successor = bestSuccessor();
            FollowerProgress progress = followers.get(successor);
            if (progress != null && !progress.isFull() && (core.isFull() || fitFor(progress, 1))) {
                yieldAt = core.now() + 2 * core.timeout.nanos();
                transferRequested(0, successor);
            }
        }
    }

    /** {@code node} 0: the best successor. */
    void transferRequested(long requestId, int node) {
        FollowerProgress named = followers.get(node);
        boolean absent = named != null && (!isReachable(named) || transfer.isDisconnected(node));
        if (transfer.begin(requestId, node == 0 ? bestSuccessor() : node, absent, core.now())) {
            handOverIfReady();
        }
    }

    /** The successor must have synced the whole log, or it would not be elected. */
    private void handOverIfReady() {
        FollowerProgress successor = followers.get(transfer.successor());
        if (successor != null && successor.match() == core.log.lastIndex()) {
            transfer.sendTimeoutNow(core.now());
        }
    }

    /** The member in contact that has room, is fit, and has synced most, in this order; 0 for none. */
    private int bestSuccessor() {
        Comparator<FollowerProgress> better = Comparator.comparing((FollowerProgress each) -> !each.isFull())
                .thenComparing(each -> fitFor(each, 1))
                .thenComparingLong(FollowerProgress::match);
        return followers.entrySet().stream()
                .filter(follower -> isReachable(follower.getValue()))
                .max(Map.Entry.comparingByValue(better))
                .map(Map.Entry::getKey)
                .orElse(0);
    }

    List<Integer> fitSuccessors() {
        return followers.entrySet().stream()
                .filter(follower -> fitFor(follower.getValue(), PROVEN_FIT))
                .map(Map.Entry::getKey)
                .toList();
    }

    private boolean fitFor(FollowerProgress progress, int electionTimeouts) {
        return isReachable(progress) && progress.health.fitFor(electionTimeouts * core.timeout.nanos(), core.now());
    }

    private boolean isReachable(FollowerProgress progress) {
        return progress.isConnected() && inContact(progress, 1);
    }

    private boolean inContact(@Nullable FollowerProgress progress, int electionTimeouts) {
        return progress != null && core.now() - progress.lastContact() <= electionTimeouts * core.timeout.nanos();
    }

    /** The time that a batch proposed at {@code now} would bear. */
    long proposableTime(long now) {
        long last = core.log.lastProposedNanos();
        return announced.proposals() == Effect.Proposals.NO_SPACE ? last : Math.max(last, time.at(now));
    }

    @Override
    public Transition tick() {
        if (holdsUpGroup() || !hasQuorum()) {
            if (!hasQuorum()) {
                core.out.because("no majority answers");
            }
            core.timeout.termRanOut(core.term());
            return Transition.FOLLOW;
        }
        if (starvesGroup()) {
            core.out.because("its heartbeats reach a majority, but its entries do not; check the MTU of its links");
            core.fitness.madeWayForLinks(core.now());
            return Transition.FOLLOW;
        }
        core.timeout.observe(delay(), core.now());
        if (commitStalls()) {
            time.skip(core.now() - tickedAt, core.now()); // no client can renew its session either
        }
        long elapsed = core.now() - tickedAt;
        tickedAt = core.now();
        heartbeatIfDue();
        serveReads();
        yieldForDisk();
        followers.forEach((node, progress) -> {
            if (core.inTransit.contains(node)) {
                progress.health.inTransit(elapsed, core.now());
            }
            judge(progress);
            if (progress.overdue(core.now(), core.timeout.nanos() / 2)) {
                if (commitStalls()) {
                    replication.askWhetherLaneMoves(node, progress);
                }
                replication.askAgain(node, progress, core.now());
            }
            replication.replicate(node, progress, core.now());
        });
        return Transition.NONE;
    }

    private void judge(FollowerProgress progress) {
        progress.health.compare(progress.match(), core.log.commit(), core.timeout.nanos(), core.now());
        if (!isReachable(progress)) {
            progress.health.expectNoAnswer();
        }
        if (!isReachable(progress) || progress.isFull()) {
            progress.health.unfit(core.now());
        }
    }

    /**
     * Whether nothing is committed because entries do not arrive. Another leader may have better links, but only if the
     * followers are a majority without this one. Otherwise it stays, and at least answers reads.
     */
    private boolean starvesGroup() {
        long nanos = patience * core.timeout.nanos();
        if (!commitStalls() || core.now() - committedAt < nanos) {
            return false;
        }
        int reachable = 0;
        int fed = 1;
        for (FollowerProgress progress : followers.values()) {
            if (isReachable(progress)) {
                reachable++;
                fed += progress.health.starved(nanos, core.now()) ? 0 : 1;
            }
        }
        int quorum = FaultModel.CRASH.quorum(voters.size());
        return fed < quorum && reachable >= quorum;
    }

    private boolean holdsUpGroup() {
        return disk.hangs(core.timeout.nanos(), core.now());
    }

    long firstOwn() {
        return firstOwn;
    }

    @Override
    public boolean electing() {
        return core.log.commit() < firstOwn;
    }

    @Override
    public boolean idle() {
        return core.log.commit() == core.log.lastIndex()
                && reads.isEmpty()
                && !transfer.inProgress()
                && hasQuorumAt(core.now() + core.config.mostPerTickNanos());
    }

    @Override
    public boolean quiescent() {
        // A follower that lags reports another state. One that fetches a snapshot would campaign, and so drop it.
        return followers.values().stream().noneMatch(progress -> progress.offered() != null && isReachable(progress));
    }

    @Override
    public void heardFrom(int node, long nanos) {
        FollowerProgress progress = followers.get(node);
        if (progress != null && nanos > progress.lastContact()) {
            progress.contacted(nanos);
        }
    }

    /** Whether entries wait and none was committed for an election timeout, as when the followers' disks hang. */
    private boolean commitStalls() {
        return core.log.commit() < core.log.lastIndex() && core.now() - committedAt > core.timeout.nanos();
    }

    /** False if entries have waited for long although a majority answers heartbeats. */
    boolean commits() {
        return !commitStalls() || core.now() - committedAt <= CONTACT * core.timeout.nanos();
    }

    /** False if no majority has answered for an election timeout, a sleep apart. There may then be another leader. */
    private boolean hasQuorum() {
        return hasQuorumAt(core.now());
    }

    /** Unless further answers arrive. */
    private boolean hasQuorumAt(long nanos) {
        return nanos - Math.max(askingSince, contactOfMajority()) <= core.timeout.nanos();
    }

    private long contactOfMajority() {
        long[] contacts = new long[voters.size()];
        for (int i = 0; i < contacts.length; i++) {
            FollowerProgress progress = followers.get(voters.get(i));
            contacts[i] = progress == null ? core.now() : progress.lastContact();
        }
        return CommitRule.majorityReached(contacts);
    }

    /** The last write and the last commit count while the group is idle, because the next ones will take as long. */
    private long delay() {
        long silence = core.now() - contactOfMajority() - core.config.heartbeatNanos();
        return Math.max(silence, Math.max(core.diskDelay(), lastCommitNanos));
    }

    private void heartbeat() {
        if (core.config.leaseNanos() > 0) {
            reads.begin(core.now()); // an answer must identify which heartbeat it answers
            quick.beginRace(reads.round(), core.now());
        }
        sendHeartbeats();
    }

    private void sendHeartbeats() {
        heartbeatAt = core.now() + core.config.heartbeatNanos();
        quick.askedAll();
        followers.forEach(this::sendHeartbeat);
        handOverIfReady();
    }

    private void sendHeartbeat(int node, FollowerProgress progress) {
        long commit = Math.min(core.log.commit(), progress.match());
        progress.announced(commit);
        Heartbeat beat = new Heartbeat(core.term(), commit, reads.round(), progress.acknowledged());
        core.out.send(node, commit < core.log.commit() ? new HealthReport.Behind(beat, core.log.commit()) : beat);
    }

    @Override
    public Transition received(int sender, RaftMessage message) {
        FollowerProgress progress = followers.get(sender);
        if (message instanceof RaftMessage.AppendEntries || message instanceof RaftMessage.InstallSnapshot) {
            core.leader.accept(sender, true, core.term(), core.now()); // reports and refuses a second leader
        } else if (progress != null && message instanceof AppendReply reply && reply.session() == progress.session()) {
            replied(sender, progress, reply);
            announceCommitForReads(sender, progress);
        } else if (progress != null && message instanceof HeartbeatReply reply) {
            progress.answeredHeartbeat(reply.full(), core.now());
            reads.confirm(sender, reply.round());
            if (reply.round() <= reads.round()) {
                quick.answered(sender, reply.round(), core.now());
            }
            serveReads();
        } else if (progress != null && message instanceof ReadIndex question) {
            readRequested(new Question(sender, question.nonce()));
        }
        return Transition.NONE;
    }

    @Override
    public void reported(int sender, HealthReport report) {
        FollowerProgress reporter = followers.get(sender);
        if (reporter != null && report instanceof HealthReport.Unfit) {
            reporter.health.unfit(core.now());
        }
    }

    private void replied(int sender, FollowerProgress progress, AppendReply reply) {
        RaftLog log = core.log;
        progress.answeredEntries(reply.verdict());
        if (reply.verdict() == Verdict.REFUSED) {
            progress.contacted(core.now());
            if (progress.declined(reply.index(), core.now())) {
                return;
            }
            long candidate =
                    log.terms.lastWithTermAtMost(reply.hint(), reply.at().term());
            progress.refused(reply.index(), candidate);
        } else {
            Hash known = log.knownHash(reply.index());
            if (!log.matches(reply.at())
                    || (known != null && !known.equals(reply.at().hash()))) {
                return; // acknowledges an entry that this log does not hold
            }
            boolean counts = reply.verdict() == Verdict.ACCEPTED;
            if (counts) {
                progress.contacted(core.now());
            }
            progress.arrived(reply.index(), counts, core.now());
            progress.confirms(reply.at());
            advanceCommit();
            handOverIfReady();
        }
        replication.replicate(sender, progress, core.now());
    }

    @Override
    public Transition synced() {
        disk.synced(core.now());
        advanceCommit();
        return Transition.NONE;
    }

    @Override
    public long neededAfter() {
        return followers.values().stream()
                .filter(progress -> inContact(progress, CONTACT) || progress.mayBeRecovering())
                .mapToLong(FollowerProgress::needsAfter)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Commits entries as soon as {@link CommitRule} allows it. */
    private void advanceCommit() {
        RaftLog log = core.log;
        heartbeatAt = Math.min(heartbeatAt, core.now() + core.config.promptNanos()); // it carries the commit index
        long before = log.commit();
        long[] synced = new long[voters.size()];
        for (int i = 0; i < synced.length; i++) {
            synced[i] = syncedBy(voters.get(i));
        }
        log.commitTo(CommitRule.advance(before, synced, core.term(), log.terms));
        if (log.commit() > before) {
            lastCommitNanos = core.now() - committedAt;
            committedAt = core.now();
        }
        disk.committed(core.now());
        if (before < firstOwn && log.commit() >= firstOwn) {
            reads.release().forEach(this::admit);
        }
        serveReads();
    }

    /**
     * The last index that {@code node} has synced. The leader's own entries count only after its disk has them, too.
     */
    private long syncedBy(int node) {
        FollowerProgress progress = followers.get(node);
        return node == core.self ? core.log.durable() : progress == null ? 0 : progress.match();
    }

    void readRequested(long id) {
        readRequested(new Question(core.self, id));
    }

    private void readRequested(Question question) {
        if (reads.isFull()) {
            refuse(question);
        } else if (core.log.commit() < firstOwn) {
            reads.holdUntilCommit(question);
        } else if (leaseHolds()) {
            serve(new LeaderReads.Read(question, core.log.commit()));
        } else {
            admit(question);
            serveReads();
        }
    }

    private void admit(Question question) {
        if (reads.needsNoRound(question, voters, core.self)) {
            serve(new LeaderReads.Read(question, core.log.commit()));
            spreadCommit();
        } else {
            reads.add(question, core.log.commit());
        }
    }

    /** After a transfer has begun there is no lease: voters elect the successor in spite of their promise. */
    private boolean leaseHolds() {
        return !transfer.inProgress() && !transfer.released() && reads.leaseHolds(voters, core.self, core.now());
    }

    private void serve(LeaderReads.Read read) {
        Question question = read.question();
        if (question.asker() == core.self) {
            core.out.add(new Effect.ServeRead(question.id(), read.index()));
        } else {
            core.out.send(question.asker(), new ReadIndexReply(core.term(), read.index(), question.id(), true));
            FollowerProgress asker = followers.get(question.asker());
            if (asker != null) {
                asker.readsAt(read.index());
                announceCommitForReads(question.asker(), asker);
            }
        }
    }

    /** The reply commits nothing at a follower that gets the entries after it. */
    private void announceCommitForReads(int node, FollowerProgress progress) {
        if (progress.readsAwaitCommit()) {
            sendHeartbeat(node, progress);
        }
    }

    private void refuse(Question question) {
        if (question.asker() == core.self) {
            core.out.add(new Effect.RefuseRead(question.id()));
        } else {
            core.out.send(question.asker(), new ReadIndexReply(core.term(), 0, question.id(), false));
        }
    }

    private void serveReads() {
        if (reads.isEmpty()) {
            return;
        }
        int waiting = reads.size();
        reads.served(voters, core.self).forEach(this::serve);
        reads.endRounds(core.now(), waiting);
        if (reads.needsNewRound(core.now())) {
            beginRound();
        }
    }

    /** Only a round that asks all followers postpones the next heartbeat, or the others would start an election. */
    private void beginRound() {
        reads.begin(core.now());
        if (quick.raceIsDue(core.now())) {
            quick.beginRace(reads.round(), core.now());
            sendHeartbeats();
        } else {
            for (int node : quick.beginRound(reads.round(), reads.onlyAsker(), core.now())) {
                sendHeartbeat(node, Objects.requireNonNull(followers.get(node)));
            }
            spreadCommit();
        }
    }

    /** The fronts of services read in order to make a commit known to all members. Each is told only once. */
    private void spreadCommit() {
        followers.forEach((node, progress) -> {
            if (progress.mayNotKnow(core.log.commit())) {
                sendHeartbeat(node, progress);
            }
        });
    }

    @Override
    public void sleptUntil(long nanos) {
        askingSince = Math.max(askingSince, nanos);
    }

    @Override
    public void postpone(long nanos) {
        askingSince = Math.min(core.now(), askingSince + nanos);
        followers.values().forEach(progress -> progress.postpone(nanos, core.now()));
        disk.postpone(nanos);
    }

    @Override
    public void paused(long nanos) {
        reads.revoke();
        // All members may have been suspended. Then no client could renew its session.
        time.skip(nanos - core.config.electionNanos() / 2, core.now());
        tickedAt = core.now();
        serveReads();
    }

    void suspended(long nanos) {
        reads.shortenLease(nanos);
    }

    @Override
    public void logRead(Event.LogRead read) {
        followers.forEach((node, progress) -> replication.read(node, progress, read, core.now()));
    }

    @Override
    public void connected(int node, boolean restarted) {
        FollowerProgress progress = followers.get(node);
        if (progress == null) {
            return;
        }
        progress.health.unfit(core.now());
        if (restarted) {
            progress.restarted(core.log.lastIndex() + 1);
        } else {
            progress.reconnected();
        }
        replication.replicate(node, progress, core.now());
    }

    @Override
    public void unreachable(int node, boolean reset) {
        FollowerProgress progress = followers.get(node);
        if (progress != null) {
            progress.disconnected();
            quick.disconnected(core.now());
        }
    }

    @Override
    public void leave() {
        if (holdsUpGroup() || disk.staysSlow()) {
            core.out.because("its disk is far behind those of the others");
            core.fitness.madeWayForDisk(core.log.writes.stallNanos(core.now()), core.now());
        }
        core.leader.clear();
        // Other members find out from the new term, or from a timeout.
        reads.abandon().stream().filter(q -> q.asker() == core.self).forEach(this::refuse);
    }
}
