package io.concordat.engine.internal.apply;

import io.concordat.api.Condition;
import io.concordat.engine.internal.epoch.start.ReplicaEpoch;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.HoldStatus;
import io.concordat.engine.internal.execution.usage.GroupUsage;
import io.concordat.engine.internal.health.ReplicaHealth;
import io.concordat.engine.internal.loops.GroupLoops;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.text.internal.Logs;
import java.util.List;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Copies a state's metrics on the applying loop, so that any thread can read them through the public members. */
public final class MachineGauges {
    private static final long REFRESH_NANOS = 1_000_000_000;
    private static final long IDLE_REFRESH_NANOS = 30 * REFRESH_NANOS;

    public final RoomWatch room;

    private final ReplicaEpoch epoch;
    private final ReplicaHealth health;
    private final ApplyLoop loop;
    private final GroupUsage usage;
    private final Supplier<GroupMachine> current;
    private final BooleanSupplier sampled;
    private @Nullable String indexFailure;
    /** Not null while the next refresh is a late one. */
    private volatile Loop.@Nullable Timer idleRefresh;

    private long busyNanosSinceMetrics;

    private volatile SortedMap<String, Long> metrics;
    private volatile long stateBytes;
    private volatile long timersOverdueMillis;
    private volatile long clusterNanos;
    private volatile boolean awaitsIndexes;
    private volatile Held held;

    /** The hold of a state, with the index and the time of that state, and whether its epoch has ended. */
    public record Held(HoldStatus status, long index, long clusterNanos, boolean ended) {
        static Held of(GroupMachine machine) {
            return new Held(machine.hold(), machine.appliedIndex(), machine.effectiveNanos(), machine.end() != null);
        }

        public boolean lasts() {
            return status.lastsAt(clusterNanos);
        }

        public boolean holds() {
            return status.holdsAt(clusterNanos);
        }
    }

    /** Each refresh asks {@code sampled} whether the state has its sample. Until then the group is not idle. */
    MachineGauges(
            ReplicaEpoch epoch,
            ReplicaHealth health,
            ApplyLoop loop,
            Supplier<GroupMachine> current,
            BooleanSupplier sampled) {
        this.epoch = epoch;
        this.health = health;
        this.loop = loop;
        this.usage = loop.usage;
        this.current = current;
        this.sampled = sampled;
        GroupMachine first = current.get();
        this.clusterNanos = first.effectiveNanos();
        this.held = Held.of(first);
        this.awaitsIndexes = first.awaitsIndexes();
        this.metrics = first.metrics();
        this.room = new RoomWatch(
                epoch.group().name(), epoch.setup().epoch(), first.useOfGroup(), first.useOfFullestClients(), metrics);
    }

    void start() {
        loop.onStop(this::cancelIdleRefresh);
        loop.schedule(REFRESH_NANOS, this::refresh);
    }

    private void refresh() {
        GroupMachine machine = current.get();
        SortedMap<String, Long> before = metrics;
        readMetrics();
        busyNanosSinceMetrics = 0;
        long now = epoch.now();
        health.counters.views.sample(epoch.group().name(), machine.keyedStore(), now);
        room.refresh(machine.useOfGroup(), machine.useOfFullestClients(), metrics);
        boolean idle = sampled.getAsBoolean() && metrics.equals(before) && GroupLoops.sleeps(epoch.groupId());
        Loop.Timer next = loop.schedule(idle ? IDLE_REFRESH_NANOS : REFRESH_NANOS, this::refresh);
        idleRefresh = idle ? next : null;
    }

    private void readMetrics() {
        GroupMachine machine = current.get();
        metrics = machine.metrics();
        for (String code : List.of(Condition.INDEX_FAILED, Condition.TIMER_FAILED)) {
            health.conditions.warn(code, machine.warnings().get(code));
        }
        // The exception of a timer's callback is in the log already, but an index fails without one.
        String failure = machine.warnings().get(Condition.INDEX_FAILED);
        if (failure != null && !failure.equals(indexFailure)) {
            Logs.of(MachineGauges.class).warn("group {}: {}", epoch.group().name(), failure);
        }
        indexFailure = failure;
        usage.counted(machine.mapSizes());
    }

    /** A loop that is never idle runs its timers only after hundreds of tasks, so gauges would miss an overload. */
    void refreshMetricsAfter(long busyNanos) {
        busyNanosSinceMetrics += busyNanos;
        if (busyNanosSinceMetrics > REFRESH_NANOS) {
            busyNanosSinceMetrics = 0;
            loop.execute(this::readMetrics);
        }
    }

    /** The machine was called, so its metrics may change. */
    void refreshSoon() {
        if (idleRefresh != null) {
            cancelIdleRefresh();
            idleRefresh = null;
            loop.schedule(REFRESH_NANOS, this::refresh);
        }
    }

    private void cancelIdleRefresh() {
        Loop.Timer late = idleRefresh;
        if (late != null) {
            late.cancel();
        }
    }

    void stateChanged() {
        refreshSoon();
        GroupMachine machine = current.get();
        stateBytes = machine.stateBytes();
        timersOverdueMillis = machine.timersOverdueMillis();
        room.executed(stateBytes, machine::useOfFullestClients);
        clusterNanos = machine.effectiveNanos();
        awaitsIndexes = machine.awaitsIndexes();
        held = Held.of(machine);
    }

    public Held held() {
        return held;
    }

    /** See {@link GroupMachine#awaitsIndexes}. */
    public boolean awaitsIndexes() {
        return awaitsIndexes;
    }

    /** See {@link GroupMachine#timersOverdueMillis}. */
    public long timersOverdueMillis() {
        return timersOverdueMillis;
    }

    public long stateBytes() {
        return stateBytes;
    }

    /** The cluster time of the last executed batch. */
    public long clusterNanos() {
        return clusterNanos;
    }

    /** The metrics of the state machine, about a second old. */
    public SortedMap<String, Long> metrics() {
        return metrics;
    }
}
