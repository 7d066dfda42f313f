package io.concordat.raft;

import io.concordat.batch.GroupContext;
import io.concordat.config.Membership;
import io.concordat.config.internal.FaultModel;
import io.concordat.protocol.ProtocolStart;
import io.concordat.protocol.StepOutput;
import io.concordat.runtime.HostRuntime.RandomSource;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;

/**
 * The state that outlasts a change of role. Only the roles and the classes that drive them take the whole of it; each
 * part takes the few others that it needs. Nothing in here calls a role.
 */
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
    final long termAtStart;
    final RaftLog log;
    final KnownLeader leader;
    final StateLossRecovery recovery;
    final RaftSnapshots snapshots;
    final ApplyCursor applying;
    final Fitness fitness;
    /** See {@link io.concordat.protocol.Protocol#inTransit}. */
    Set<Integer> inTransit = Collections.emptySortedSet();

    private boolean avoidsLeading;
    private long now = Long.MIN_VALUE;
    private long startedAt;
    private boolean full;
    private long storedWhileFull;
    private long lastWriteNanos;
    private long tokens;

    RaftCore(ProtocolStart start, StepOutput out) {
        this.self = start.self();
        this.firstLeader = start.firstLeader();
        this.context = start.context();
        this.config = RaftConfig.of(start.settings(), start.limits());
        this.timeout = new ElectionTimeout(config.electionNanos());
        this.fitness = new Fitness(config);
        this.random = start.random();
        this.out = out;
        this.ballot = new Ballot(start.hardState(), out);
        this.termAtStart = ballot.term();
        this.log = new RaftLog(start, config, out);
        this.leader = new KnownLeader(self, isOnlyMember(), config, out);
        this.recovery = new StateLossRecovery(start, log, ballot, config, out);
        this.applying = new ApplyCursor(log, config, out, start.executed());
        this.snapshots = new RaftSnapshots(self, log, config, out);
    }

    long term() {
        return ballot.term();
    }

    Membership members() {
        return log.members;
    }

    long now() {
        return now;
    }

    /** The time of the first event. */
    long startedAt() {
        return startedAt;
    }

    void now(long nanos) {
        if (now == Long.MIN_VALUE) {
            startedAt = nanos;
            leader.started(nanos, firstLeader != 0);
        }
        now = nanos;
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

    void avoidLeading(boolean avoids) {
        avoidsLeading = avoids;
    }

    /** Whether this replica could lead: a member with all of its state, whose disk keeps up. */
    boolean mayCampaign() {
        return members().contains(self)
                && recovery.mayCampaign()
                && !diskStalls()
                && !avoidsLeading
                && term() < RaftMessage.MAX_TERM - 1;
    }

    boolean onProbation() {
        return fitness.onProbation(now);
    }

    boolean diskStalls() {
        return log.writes.stallNanos(now) >= timeout.nanos();
    }

    /** How long the disk has taken for its last write, or is taking for the present one. */
    long diskDelay() {
        return Math.max(lastWriteNanos, log.writes.stallNanos(now));
    }

    /** Whether a leader has reported its commit index, and was in contact within the longest election timeout. */
    boolean followsLeader() {
        return leader.reportedWithin(2 * timeout.nanos(), now);
    }

    /** Entries of earlier terms count: a new leader commits them with its first own entry (paper section 5.4.2). */
    long catchUpIndex() {
        long earlier = log.terms.lastWithTermAtMost(log.lastIndex(), term() - 1);
        return Math.max(Math.max(log.commit(), leader.reportedCommit()), earlier);
    }

    void writeDone(long seq) {
        lastWriteNanos = log.writes.stallNanos(now);
        timeout.written(lastWriteNanos);
        fitness.written(lastWriteNanos, now);
        log.writes.done(seq);
        log.cache.evict(log.durable());
    }

    /** At the end of every step: whatever became both committed and durable is executed. */
    void finishStep() {
        snapshots.settle();
        applying.advance(nextToken());
    }
}
