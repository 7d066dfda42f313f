package io.concordat.engine.internal.replica.idle;

import io.concordat.engine.internal.loops.GroupLoops;
import io.concordat.engine.internal.order.peers.PeerIncarnations;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.TurnRule;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.internal.Invariant;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Times the ticks of a replica by its {@link Activity}, and changes that. Confined to the loop once started.
 */
public final class Ticker {
    private static final long TICK_NANOS = 10_000_000;
    /** A replica that gives way gets one {@link #TICK_NANOS} between its ticks for so many busy groups of the node. */
    private static final int GROUPS_PER_TICK = 4;

    /** The clock of PBFT counts ticks, and runs no slower than this anyway. */
    private static final int MOST_TICKS_JOINED = 16;

    /** Deferred writes and the retries of clients need ticks for a while after the last request. */
    private static final long BUSY_NANOS = 200_000_000;
    /** PBFT's own heartbeats also correct the drift between the members' clocks. */
    private static final long LONGEST_SLEEP_NANOS = 30_000_000_000L;

    /** A timer of the state machine or of a session counts as work so long before it is due. */
    private static final long NEAR_NANOS = 1_000_000_000L;

    private final GroupLoops loops;
    private final PeerIncarnations incarnations;
    private final Protocol protocol;
    private final Quiescence quiescence;
    private final Owner owner;
    private final IdleGroups groups;
    private final ElectionTurn turn;
    private volatile Activity activity = Activity.WAKING;
    private volatile long due;
    private long busyUntil;
    private long deadline = Long.MAX_VALUE;

    /** While {@link Activity#QUEUED}: the replica has kept a leader with which the group could commit. */
    private boolean queuedWithLeader;

    /** The next tick, from the second on. */
    private Loop.@Nullable Timer next;

    private Loop.@Nullable Timer deadlineWatch;

    /** The replica. */
    public interface Owner {
        /** Whether a request waits. */
        boolean isAskedFor();

        boolean lacksQuorum();

        /** Must lead to {@link #ticked}. {@code due}: when the tick was due. */
        void tick(long due);
    }

    /** Starts nothing. */
    public Ticker(GroupLoops loops, IdleGroups groups, Protocol protocol, Quiescence quiescence, Owner owner) {
        this.loops = loops;
        this.incarnations = groups.incarnations;
        this.groups = groups;
        this.protocol = protocol;
        this.quiescence = quiescence;
        this.owner = owner;
        this.turn = new ElectionTurn(
                groups.turns, quiescence.epoch.setup().protocol()::turnRule, () -> loops.protocol.execute(this::check));
        this.busyUntil = loops.now() + (loops.sleeps() ? 0 : BUSY_NANOS);
    }

    /** Any thread. */
    public void start() {
        due = loops.now() + TICK_NANOS;
        loops.protocol.schedule(TICK_NANOS, this::run);
    }

    public void stop() {
        become(Activity.STOPPED);
        quiescence.withdraw();
        turn.release();
        // They would keep the replica in the heap for up to half a minute.
        Stream.of(next, deadlineWatch).filter(Objects::nonNull).forEach(Loop.Timer::cancel);
    }

    /** The replica has written or executed something. */
    public void busy(long now) {
        busyUntil = now + BUSY_NANOS;
    }

    /** A client needs the leader of this group, and this replica is not the leader. Any thread. */
    public void demanded() {
        turn.demanded(loops.now());
        if (activity == Activity.QUEUED) {
            loops.protocol.execute(this::check);
        } else if (activity == Activity.ASLEEP) {
            loops.protocol.execute(this::tickOnce);
        }
    }

    /** The protocol then finds out how long its leader has been silent. */
    private void tickOnce() {
        if (activity == Activity.ASLEEP) {
            wake();
        }
    }

    private void wake() {
        become(Activity.WAKING);
        reschedule(Math.max(0, Math.min(TICK_NANOS, due - loops.now())));
    }

    /** The cluster time of the next timer of the state machine or of a session. It keeps its precision. */
    public void deadline(long clusterNanos) {
        deadline = clusterNanos;
        if (activity == Activity.QUEUED) {
            watchDeadline();
        }
    }

    /** A message of a peer has been stepped. */
    public void heard(long now) {
        if (activity == Activity.QUEUED) {
            turn.peerIsAwake(now, protocol.status());
        } else {
            turn.peerStaysAwake(now);
        }
    }

    public Activity activity() {
        return activity;
    }

    /** See {@link GroupLoops#untilNext}. */
    public long untilNext(long periodNanos) {
        return loops.untilNext(periodNanos);
    }

    public void ticked(long now) {
        long rest = loops.sleeps() ? rest() : 0;
        quiescence.ticked(rest);
        if (rest > 0 && !quiescence.hasQuiescentState() && protocol.status().leader() != 0) {
            turn.cannotSleep(now, protocol.status());
        }
    }

    /** After events: ends a wait, a rest or a sleep that they have disturbed, or begins a sleep. */
    public void check() {
        if (activity == Activity.QUEUED && mayTick()) {
            become(Activity.WAKING);
            excuseSilentPeers();
            schedule(0);
        }
        if (activity != Activity.RESTING && activity != Activity.ASLEEP) {
            return;
        }
        long rest = rest();
        AgreeingVoters agreement = rest > 0 ? quiescence.agreement() : AgreeingVoters.TOO_FEW;
        boolean sleeps = loops.sleeps() && turn.sleeps(loops.now(), protocol.status(), agreement);
        if (sleeps) {
            quiescence.asleep();
        }
        if (sleeps && activity == Activity.RESTING) {
            become(Activity.ASLEEP);
            reschedule(Math.min(loops.untilNext(LONGEST_SLEEP_NANOS), untilDeadline() - rest));
        } else if (rest == 0 || (!sleeps && activity == Activity.ASLEEP)) {
            wake();
        }
    }

    /** The peers have waited for their turns too, and need a moment to answer the first beat. */
    private void excuseSilentPeers() {
        if (queuedWithLeader) {
            incarnations.connected().forEach(node -> protocol.heardFrom(node, loops.now()));
        }
    }

    private boolean mayTick() {
        return !loops.sleeps() || turn.permits(loops.now(), protocol.status(), hasNoWork());
    }

    private boolean hasNoWork() {
        return loops.now() - busyUntil >= 0 && untilDeadline() > NEAR_NANOS && !owner.isAskedFor();
    }

    private long rest() {
        long nanos = loops.now() - busyUntil >= 0 ? protocol.idleNanos() : 0;
        return nanos > TICK_NANOS && untilDeadline() > nanos ? nanos : 0;
    }

    private long untilDeadline() {
        return deadline - Math.max(0, protocol.proposableTime(loops.now()));
    }

    private void run() {
        if (activity == Activity.STOPPED) {
            return;
        }
        if (!mayTick()) {
            become(Activity.QUEUED);
            queuedWithLeader = turn.rule(protocol.status()) == TurnRule.TO_IDLE && !owner.lacksQuorum();
            watchDeadline();
            return;
        }
        long rest = rest();
        become(rest == 0 ? Activity.BUSY : Activity.RESTING);
        int busyGroups = groups.busyGroups.get();

        protocol.readsLate(groups.readingDelay.nanos());
        owner.tick(due);
        schedule(rest == 0 ? busyTickNanos(busyGroups) : loops.untilNext(rest));
    }

    private void become(Activity other) {
        Activity before = activity;
        if (!before.mayBecome(other)) {
            throw new Invariant.Violation("a replica that is " + before + " cannot become " + other);
        }
        activity = other;
        if ((before == Activity.BUSY) != (other == Activity.BUSY)) {
            groups.busyGroups.addAndGet(other == Activity.BUSY ? 1 : -1);
        }
    }

    /** A tick waits as long as an answer of a peer does. The protocol is then patient, and spends less on beats. */
    private long busyTickNanos(int busyGroups) {
        groups.readingDelay.measure();
        long unread = Math.min(protocol.longestTickNanos(), groups.readingDelay.nanos());
        long queued = behindOtherGroups(busyGroups);
        long wait = queued > Math.max(TICK_NANOS, unread) ? loops.untilNext(queued) : unread;
        long untilDeadline = untilDeadline();
        return Math.max(TICK_NANOS, untilDeadline > 0 ? Math.min(wait, untilDeadline) : wait);
    }

    /**
     * The more groups are busy, the fewer ticks go to a replica that can do without them. All others keep their pace:
     * groups that wait for a hung leader are busy too, and must not delay each other's timeouts.
     */
    private long behindOtherGroups(int busyGroups) {
        if (!loops.sleeps()) {
            return 0;
        }
        long nanos = Math.min(MOST_TICKS_JOINED, busyGroups / GROUPS_PER_TICK) * TICK_NANOS;
        Protocol.Status status = protocol.status();
        if (turn.rule(status) == TurnRule.TO_IDLE) {
            // What a lagging replica has asked for queues behind the answers for other groups. Progress is no reason
            // to tick less here, because a primary may decide batches while it ignores a client.
            return protocol.catchUpIndex() > status.commitIndex() ? nanos : 0;
        }
        boolean progresses = status.leader() != 0 && loops.now() - busyUntil < 0;
        return progresses ? Math.min(nanos, protocol.longestTickNanos()) : 0;
    }

    /** A timer of the state machine or of a session is work, so it ends the wait of an idle replica. */
    private void watchDeadline() {
        if (deadlineWatch != null) {
            deadlineWatch.cancel();
        }
        deadlineWatch = deadline == Long.MAX_VALUE || untilDeadline() <= NEAR_NANOS
                ? null
                : loops.protocol.schedule(Math.min(LONGEST_SLEEP_NANOS, untilDeadline() - NEAR_NANOS), () -> {
                    check();
                    if (activity == Activity.QUEUED) {
                        watchDeadline();
                    }
                });
    }

    private void reschedule(long delayNanos) {
        Objects.requireNonNull(next).cancel();
        schedule(delayNanos);
    }

    private void schedule(long delayNanos) {
        due = loops.now() + delayNanos;
        next = loops.protocol.schedule(delayNanos, this::run);
    }
}
