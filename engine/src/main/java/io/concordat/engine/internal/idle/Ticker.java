package io.concordat.engine.internal.idle;

import io.concordat.api.Condition;
import io.concordat.engine.internal.context.GroupParts;
import io.concordat.protocol.Protocol;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Times the ticks of a replica: every 10 ms while it is busy, about once per heartbeat while it rests, and rarely
 * while it sleeps. It gets none while it waits for its {@link ElectionTurn}. Confined to the loop once started.
 */
public final class Ticker {
    private static final long TICK_NANOS = 10_000_000;
    /** A busy PBFT replica gets one {@link #TICK_NANOS} between its ticks for so many busy groups of the node. */
    private static final int GROUPS_PER_TICK = 8;

    private static final int MOST_TICKS_JOINED = 5;
    /** Deferred writes and the retries of clients need ticks for a while after the last request. */
    private static final long BUSY_NANOS = 200_000_000;
    /** PBFT's own heartbeats also correct the drift between the members' clocks. */
    private static final long LONGEST_SLEEP_NANOS = 30_000_000_000L;

    /** A timer of the state machine or of a session counts as work so long before it is due. */
    private static final long NEAR_NANOS = 1_000_000_000L;

    private final GroupParts parts;
    private final Protocol protocol;
    private final Quiescence quiescence;
    /** Whether a request waits. */
    private final BooleanSupplier askedFor;

    private final LongConsumer tick;

    private final ElectionTurn turn;
    private volatile long due;
    private volatile boolean stopped;
    private long busyUntil;
    private long deadline = Long.MAX_VALUE;
    private boolean asleep;
    private boolean countsAsBusy;
    private boolean servedBeforeWait;
    private volatile boolean waiting;
    /** Not null while the next tick is a late one. */
    private Loop.@Nullable Timer resting;

    private Loop.@Nullable Timer deadlineWatch;

    /** Starts nothing. {@code tick} is given the time at which it was due, and must lead to {@link #ticked}. */
    public Ticker(
            GroupParts parts, Protocol protocol, Quiescence quiescence, BooleanSupplier askedFor, LongConsumer tick) {
        this.parts = parts;
        this.protocol = protocol;
        this.quiescence = quiescence;
        this.askedFor = askedFor;
        this.tick = tick;
        this.turn = new ElectionTurn(parts.node.shared().elections, () -> parts.loop.execute(this::check));
        this.busyUntil = parts.node.now() + (parts.rests() ? 0 : BUSY_NANOS);
    }

    /** Any thread. */
    public void start() {
        schedule(TICK_NANOS);
    }

    public void stop() {
        stopped = true;
        asleep = false;
        countAsBusy(false);
        quiescence.withdraw();
        turn.release();
    }

    /** The replica has written or executed something. */
    public void busy(long now) {
        busyUntil = now + BUSY_NANOS;
    }

    /** A client has asked for this group, which has no leader. Any thread. */
    public void demanded() {
        turn.demanded(parts.node.now());
        if (waiting) {
            parts.loop.execute(this::check);
        }
    }

    /** The cluster time of the next timer of the state machine or of a session. It keeps its precision. */
    public void deadline(long clusterNanos) {
        deadline = clusterNanos;
        if (waiting) {
            watchDeadline();
        }
    }

    /** A message of a peer has been stepped. */
    public void heard(long now) {
        if (waiting && !stopped) {
            turn.peerIsAwake(now, protocol.status());
        }
    }

    /** Also while it waits for its turn. */
    public boolean asleep() {
        return asleep || waiting;
    }

    public boolean waitsForTurn() {
        return waiting;
    }

    public void ticked(long now) {
        long rest = rest();
        quiescence.ticked(now, rest);
        if (rest > 0 && !quiescence.hasQuiescentState() && protocol.status().leader() != 0) {
            turn.cannotSleep(now, protocol.status());
        }
    }

    /** After events: ends a rest or a sleep that they have disturbed, or begins a sleep. */
    public void check() {
        if (waiting && !stopped && mayTick()) {
            waiting = false;
            excuseSilentPeers();
            schedule(0);
        }
        if (resting == null) {
            return;
        }
        long rest = rest();
        boolean sleeps = rest > 0 && quiescence.permitsSleep();
        if (sleeps && !asleep) {
            turn.slept();
            resting.cancel();
            resting = schedule(Math.min(parts.untilNext(LONGEST_SLEEP_NANOS), untilDeadline() - rest));
        } else if (rest == 0 || (asleep && !sleeps)) {
            resting.cancel();
            resting = null;
            schedule(Math.max(0, Math.min(TICK_NANOS, due - parts.node.now())));
        }
        asleep = sleeps;
    }

    /** The peers have waited for their turns too, and need a moment to answer the first beat. */
    private void excuseSilentPeers() {
        if (servedBeforeWait) {
            parts.node.incarnations().connected().forEach(node -> protocol.heardFrom(node, parts.node.now()));
        }
    }

    private boolean mayTick() {
        return !parts.rests() || turn.permits(parts.node.now(), protocol.status(), hasNoWork());
    }

    private boolean hasNoWork() {
        return parts.node.now() - busyUntil >= 0 && untilDeadline() > NEAR_NANOS && !askedFor.getAsBoolean();
    }

    private long rest() {
        long nanos = parts.rests() && parts.node.now() - busyUntil >= 0 ? protocol.idleNanos() : 0;
        return nanos > TICK_NANOS && untilDeadline() > nanos ? nanos : 0;
    }

    private long untilDeadline() {
        return deadline - Math.max(0, protocol.proposableTime(parts.node.now()));
    }

    private void run() {
        resting = null;
        asleep = false;
        waiting = !stopped && !mayTick();
        if (waiting) {
            countAsBusy(false);
            servedBeforeWait = ElectionTurn.isPbft(protocol.status()) && !parts.conditions.holds(Condition.NO_QUORUM);
            watchDeadline();
        }
        if (!stopped && !waiting) {
            long rest = rest();
            countAsBusy(rest == 0);
            int busyGroups = parts.node.shared().busyGroups.get();
            protocol.busyGroups(busyGroups);
            tick.accept(due);
            Loop.Timer next = schedule(rest == 0 ? busyTickNanos(busyGroups) : parts.untilNext(rest));
            resting = rest == 0 ? null : next;
        }
    }

    private void countAsBusy(boolean busy) {
        if (busy != countsAsBusy) {
            countsAsBusy = busy;
            parts.node.shared().busyGroups.addAndGet(busy ? 1 : -1);
        }
    }

    private long busyTickNanos(int busyGroups) {
        long joined = Math.min(MOST_TICKS_JOINED, busyGroups / GROUPS_PER_TICK) * TICK_NANOS;
        if (joined <= TICK_NANOS || !parts.rests() || !ElectionTurn.isPbft(protocol.status())) {
            return TICK_NANOS;
        }
        long untilDeadline = untilDeadline();
        return untilDeadline > 0 && untilDeadline < joined ? TICK_NANOS : parts.untilNext(joined);
    }

    /** A timer of the state machine or of a session is work, so it ends the wait of an idle replica. */
    private void watchDeadline() {
        if (deadlineWatch != null) {
            deadlineWatch.cancel();
        }
        deadlineWatch = deadline == Long.MAX_VALUE || untilDeadline() <= NEAR_NANOS
                ? null
                : parts.loop.schedule(Math.min(LONGEST_SLEEP_NANOS, untilDeadline() - NEAR_NANOS), () -> {
                    check();
                    if (waiting && !stopped) {
                        watchDeadline();
                    }
                });
    }

    private Loop.Timer schedule(long delayNanos) {
        due = parts.node.now() + delayNanos;
        return parts.loop.schedule(delayNanos, this::run);
    }
}
