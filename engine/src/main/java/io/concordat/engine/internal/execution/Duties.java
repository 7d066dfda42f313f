package io.concordat.engine.internal.execution;

import io.concordat.api.Expiry;
import io.concordat.api.internal.Duty;
import io.concordat.api.internal.Schema;
import io.concordat.bytes.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Does the work of a machine's timers and indexes. A failed call replaces the machine, and with it the duties, so they
 * are looked up by name for each call. Confined to the thread that executes.
 */
final class Duties {
    static final String CALLBACK = "a timer's callback";

    // These values decide the replicated state, so no release may change them.
    private static final int MOST_PER_BATCH = 1_000;
    private static final int LEAST_PER_DUTY = 10;

    private final Supplier<Map<String, Schema.Driven>> all;
    /** Of {@code listed}. A machine may have thousands of scopes, which have nothing to do. */
    private Map<String, Schema.Driven> unfinished = new LinkedHashMap<>();

    private Map<String, Schema.Driven> listed = Map.of();

    private final MachineCalls calls;
    private final CurrentCommand moment;
    private final Caller caller;

    /** Makes a call that may write. */
    interface Caller {
        Called call(String method, Supplier<String> what, Runnable call);
    }

    Duties(Supplier<Map<String, Schema.Driven>> all, MachineCalls calls, CurrentCommand moment, Caller caller) {
        this.all = all;
        this.calls = calls;
        this.moment = moment;
        this.caller = caller;
    }

    @SuppressWarnings("ReferenceEquality") // Each machine has its own map.
    private Map<String, Schema.Driven> unfinished() {
        if (listed != all.get()) {
            listed = all.get();
            unfinished = new LinkedHashMap<>(listed);
        }
        return unfinished;
    }

    /** In the log's cluster time; {@link Long#MAX_VALUE} for never. */
    long nextDeadline() {
        long first = Long.MAX_VALUE;
        unfinished().values().removeIf(each -> each.duty().isFinished());
        for (Schema.Driven each : unfinished().values()) {
            first = Math.min(first, deadlineOf(each.duty()));
        }
        return first <= 0 || first == Long.MAX_VALUE ? first : first - moment.skippedNanos();
    }

    private long deadlineOf(Duty duty) {
        if (duty.isFinished()) {
            return Long.MAX_VALUE;
        }
        try {
            return calls.reading("nextDeadline", duty::nextDeadline);
        } catch (MachineFailure e) {
            e.rethrowIfLocal();
            calls.report(e, moment.index(), "These timers or this index wait while their state cannot be read.");
            return Long.MAX_VALUE;
        }
    }

    /**
     * Before the commands of a batch. Returns false if a call has failed that no duty can postpone.
     *
     * @param withCallbacks false if the program's callbacks must wait for a batch with a date
     */
    boolean run(boolean withCallbacks) {
        List<Map.Entry<String, Schema.Driven>> due = new ArrayList<>();
        for (Map.Entry<String, Schema.Driven> each : unfinished().entrySet()) {
            Duty duty = each.getValue().duty();
            if ((withCallbacks || !duty.hasCallbacks()) && deadlineOf(duty) <= moment.clusterNanos()) {
                due.add(each);
            }
        }
        // A callback may read an index, which a small map can complete in this batch.
        due.sort(Comparator.comparing(each -> each.getValue().duty().hasCallbacks()));
        boolean done = true;
        for (Map.Entry<String, Schema.Driven> each : due) {
            done &= run(
                    each.getKey(),
                    each.getValue().duty().hasCallbacks(),
                    Math.max(LEAST_PER_DUTY, MOST_PER_BATCH / due.size()));
        }
        return done;
    }

    private boolean run(String name, boolean postpones, int most) {
        List<Bytes> keys = new ArrayList<>();
        boolean done = call(name, false, (duty, now) -> keys.addAll(duty.due(now, most))) == Called.DONE;
        for (Bytes key : keys) {
            Called piece = call(name, true, (duty, now) -> duty.run(key, now));
            if (piece != Called.DONE) {
                BiConsumer<Duty, Expiry> postpone = piece == Called.FAILED
                        ? (duty, now) -> duty.failed(key, now)
                        : (duty, now) -> duty.awaitDate(key, now);
                done &= postpones && call(name, false, postpone) == Called.DONE;
            }
        }
        return done;
    }

    private Called call(String name, boolean isPiece, BiConsumer<Duty, Expiry> work) {
        Schema.Driven driven = all.get().get(name);
        if (driven == null) {
            return Called.DONE;
        }
        Duty duty = driven.duty();
        boolean callback = isPiece && duty.hasCallbacks();
        return caller.call(
                callback ? CALLBACK : "the upkeep of timers and indexes",
                () -> callback ? "this timer" : "this step",
                () -> driven.wrapper().call(callback, moment, now -> work.accept(duty, now)));
    }

    /** Adds the gauges of all duties, and for each code of a condition, its first warning. */
    void report(Map<String, Long> gauges, Map<String, String> warnings) {
        for (Schema.Driven each : all.get().values()) {
            try {
                calls.reading("metrics", () -> {
                    each.duty().report(gauges::put, warnings::putIfAbsent);
                    return true;
                });
            } catch (MachineFailure e) {
                calls.report(e, moment.index(), "The metrics of timers or of an index are missing.");
            }
        }
    }
}
