package io.concordat.engine.internal.execution;

import io.concordat.api.Expiry;
import io.concordat.api.internal.Duty;
import io.concordat.api.internal.Schema;
import io.concordat.bytes.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Does the work of a machine's timers and indexes. A failed call replaces the machine, and with it the duties, so they
 * are looked up again for each call. Confined to the thread that executes.
 */
final class Duties {
    static final String CALLBACK = "a timer's callback";

    // These values decide the replicated state, so no release may change them.
    private static final int MOST_PER_BATCH = 1_000;
    private static final int LEAST_PER_DUTY = 10;

    private final Supplier<List<Schema.Driven>> duties;
    private final MachineCalls calls;
    private final CurrentCommand moment;
    private final Caller caller;

    /** Makes a call that may write, and returns false if it has thrown and was undone. */
    interface Caller {
        boolean call(String method, Supplier<String> what, Runnable call);
    }

    Duties(Supplier<List<Schema.Driven>> duties, MachineCalls calls, CurrentCommand moment, Caller caller) {
        this.duties = duties;
        this.calls = calls;
        this.moment = moment;
        this.caller = caller;
    }

    /** In the log's cluster time; {@link Long#MAX_VALUE} for never. */
    long nextDeadline() {
        long first = Long.MAX_VALUE;
        for (Schema.Driven each : duties.get()) {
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
        List<Integer> due = new ArrayList<>();
        for (int i = 0; i < duties.get().size(); i++) {
            Duty duty = duties.get().get(i).duty();
            if ((withCallbacks || !duty.hasCallbacks()) && deadlineOf(duty) <= moment.clusterNanos()) {
                due.add(i);
            }
        }
        // A callback may read an index, which a small map can complete in this batch.
        due.sort(Comparator.comparing(number -> duties.get().get(number).duty().hasCallbacks()));
        boolean done = true;
        for (int duty : due) {
            done &= run(duty, Math.max(LEAST_PER_DUTY, MOST_PER_BATCH / due.size()));
        }
        return done;
    }

    private boolean run(int number, int most) {
        List<Bytes> keys = new ArrayList<>();
        boolean done = call(number, false, (duty, now) -> keys.addAll(duty.due(now, most)));
        for (Bytes key : keys) {
            if (!call(number, true, (duty, now) -> duty.run(key, now))) {
                done &= duties.get().get(number).duty().hasCallbacks()
                        && call(number, false, (duty, now) -> duty.failed(key, now));
            }
        }
        return done;
    }

    private boolean call(int number, boolean isPiece, BiConsumer<Duty, Expiry> work) {
        Schema.Driven driven = duties.get().get(number);
        Duty duty = driven.duty();
        boolean callback = isPiece && duty.hasCallbacks();
        return caller.call(
                callback ? CALLBACK : "the upkeep of timers and indexes",
                () -> callback ? "this timer" : "this step",
                () -> driven.wrapper().call(callback, moment, now -> work.accept(duty, now)));
    }

    /** Adds the gauges of all duties, and for each code of a condition, its first warning. */
    void report(Map<String, Long> gauges, Map<String, String> warnings) {
        for (Schema.Driven each : duties.get()) {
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
