package io.concordat.engine.internal.execution;

import io.concordat.api.Expiry;
import io.concordat.api.internal.Duty;
import io.concordat.api.internal.Schema;
import io.concordat.api.internal.ServedRequest;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.DutyAgenda.Item;
import io.concordat.engine.internal.execution.DutyAgenda.Times;
import io.concordat.engine.internal.execution.usage.CallKind;
import io.concordat.runtime.internal.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Does the work of a machine's timers and indexes. A failed call replaces the machine, and with it the duties, so they
 * are looked up by name for each call. Confined to the thread that executes.
 */
final class Duties {
    private final MachineOpener opener;
    private final MachineCalls calls;
    private final CurrentCommand moment;
    private final DutyBudget budget;
    private final Host host;

    /** The duties for which the {@link #agenda} was made. */
    private Map<String, Schema.Driven> listed = Map.of();

    private @Nullable DutyAgenda agenda;
    /** Null except during {@link #run}. */
    private @Nullable Round round;

    /** Makes the calls that may write. */
    interface Host {
        /** @param keeps false to undo the call even if it succeeds */
        Called call(String method, Supplier<String> what, boolean keeps, Runnable call);

        /** Opens a new machine in place of one whose call was undone. */
        void reopen();
    }

    Duties(MachineOpener opener, MachineCalls calls, CurrentCommand moment, Host host) {
        this.opener = opener;
        this.calls = calls;
        this.moment = moment;
        this.budget = moment.rules.dutyBudget();
        this.host = host;
    }

    @SuppressWarnings("ReferenceEquality") // Each machine has its own map.
    private DutyAgenda agenda() {
        if (agenda == null || listed != opener.duties()) {
            listed = opener.duties();
            agenda = new DutyAgenda(listed, opener.state, opener.store, this::timesOf);
        }
        return agenda;
    }

    /** The state has changed in many places, as when the whole batch was rolled back. */
    void askAllAgain() {
        agenda = null;
    }

    /** In the log's cluster time; {@link Long#MAX_VALUE} for never. */
    long nextDeadline() {
        long first = agenda().nextDeadline();
        return first <= 0 || first == Long.MAX_VALUE ? first : first - moment.skippedNanos();
    }

    private @Nullable Times timesOf(Duty duty) {
        try {
            return calls.reading("nextDeadline", () -> {
                long date = budget.sharesDateWatch() ? duty.earliestDate() : Long.MAX_VALUE;
                return date == Long.MAX_VALUE
                        ? new Times(duty.nextDeadline(), date, Long.MAX_VALUE)
                        : new Times(duty.nextDeadlineWithoutDates(), date, duty.nextDeadline());
            });
        } catch (MachineFailure e) {
            e.rethrowIfLocal();
            calls.report(e, moment.index(), "These timers or this index wait while their state cannot be read.");
            return null;
        }
    }

    /**
     * Before the commands of a batch. Returns false if a call has failed that no duty can postpone.
     *
     * @param withCallbacks false if the program's callbacks must wait for a batch with a date
     */
    boolean run(boolean withCallbacks) {
        Invariant.check(round == null, "timers run within a callback");
        DutyAgenda used = agenda();
        List<Item> due = used.due(
                moment.clusterNanos(), () -> moment.hasDate() ? moment.date().toEpochMilli() : Long.MIN_VALUE);
        due.removeIf(item -> !withCallbacks && item.duty.hasCallbacks());
        if (due.isEmpty()) {
            return true;
        }
        // A callback may read an index, which a small map can complete in this batch.
        due.sort(Comparator.comparing(item -> item.duty.hasCallbacks()));
        Round present = new Round(budget.reopenings(listed.size()));
        round = present;
        try {
            budget.divide(due.size(), moment.index(), (duty, pieces, most) -> {
                used.changed(due.get(duty));
                return present.turn(due.get(duty), pieces, most);
            });
            present.finish();
            Invariant.check(!present.isTrial, "commands would run on a machine whose callback was undone");
            return present.done;
        } finally {
            round = null;
        }
    }

    /** A call was undone, and the machine asks to be replaced. Returns whether that waits until the duties have run. */
    boolean postponesReopening() {
        return round != null && round.postponesReopening();
    }

    /**
     * The duties' work in one batch. Opening a machine creates all its duties, so doing that after each of many failed
     * callbacks would cost the square of their number. Beyond the budget, the machine therefore stays for a trial of
     * the remaining callbacks. Its fields may be wrong by then, so none of their effects is kept: those that fail are
     * repeated later like any other, and those that succeed run again on a new machine.
     */
    private final class Round {
        private final List<Map.Entry<Item, Bytes>> passedTrial = new ArrayList<>();
        private int reopenings;
        private boolean isTrial;
        private boolean done = true;
        private int cost;

        Round(int reopenings) {
            this.reopenings = reopenings;
        }

        boolean postponesReopening() {
            isTrial = isTrial || --reopenings < 0;
            return isTrial;
        }

        int turn(Item item, int pieces, int most) {
            Invariant.check(pieces > 0 && most > 0, "a duty gets %d pieces and a budget of %d", pieces, most);
            List<Bytes> keys = new ArrayList<>();
            done &= call(item, null, (duty, now) -> keys.addAll(duty.due(now, pieces))) == Called.DONE;
            int spent = 0;
            for (int next = 0; next < keys.size() && spent < most; next++) {
                boolean tried = isTrial && item.duty.hasCallbacks();
                if (piece(item, keys.get(next), most - spent) && tried) {
                    passedTrial.add(Map.entry(item, keys.get(next)));
                }
                spent += cost;
            }
            // Reading the date is work too.
            return item.duty.hasCallbacks() ? Math.max(1, spent) : spent;
        }

        /** After a further failure, the rest is left to the next batch. */
        void finish() {
            if (!isTrial) {
                return;
            }
            host.reopen();
            isTrial = false;
            reopenings = Integer.MAX_VALUE;
            for (Map.Entry<Item, Bytes> passed : passedTrial) {
                if (!piece(passed.getKey(), passed.getValue(), 1)) {
                    return;
                }
            }
        }

        private boolean piece(Item item, Bytes key, int most) {
            boolean postpones = item.duty.hasCallbacks();
            cost = postpones ? 1 : Math.min(most, DutyBudget.PER_BATCH);
            Called piece = call(item, key, (duty, now) -> cost = duty.run(key, now, most));
            if (piece != Called.DONE) {
                BiConsumer<Duty, Expiry> postpone = piece == Called.FAILED
                        ? (duty, now) -> duty.failed(key, now)
                        : (duty, now) -> duty.awaitDate(key, now);
                done &= postpones && call(item, null, postpone) == Called.DONE;
            }
            return piece == Called.DONE;
        }

        /** @param piece null for the engine's own work around the pieces */
        private Called call(Item item, @Nullable Bytes piece, BiConsumer<Duty, Expiry> work) {
            Schema.Driven driven = opener.duties().get(item.id);
            if (driven == null) {
                return Called.DONE;
            }
            Duty duty = driven.duty();
            boolean callback = piece != null && duty.hasCallbacks();
            String method = callback ? CallKind.CALLBACK : duty.hasCallbacks() ? CallKind.UPKEEP : CallKind.INDEX_STEP;
            return host.call(method, () -> describe(duty, piece), !(callback && isTrial), () -> {
                try {
                    driven.wrapper().call(callback, moment, now -> work.accept(duty, now));
                } finally {
                    ServedRequest.notePart(duty.name(), item.position);
                }
            });
        }
    }

    private String describe(Duty duty, @Nullable Bytes piece) {
        String upkeep = "the upkeep of '" + duty.name() + "'";
        try {
            return piece == null ? upkeep : calls.reading("metrics", () -> duty.describe(piece));
        } catch (MachineFailure e) {
            return upkeep;
        }
    }

    /** Adds the gauges of all duties, and for each code of a condition, its first warning. */
    void report(Map<String, Long> gauges, Map<String, String> warnings) {
        for (Item item : agenda().items()) {
            gauges.putAll(item.gauges != null ? item.gauges : ask(item, warnings));
        }
    }

    private Map<String, Long> ask(Item item, Map<String, String> warnings) {
        Map<String, Long> gauges = new TreeMap<>();
        Map<String, String> own = new TreeMap<>();
        try {
            calls.reading("metrics", () -> {
                item.duty.report(gauges::put, own::putIfAbsent);
                return true;
            });
            // A warning may depend on rows.
            item.gauges = own.isEmpty() ? gauges : null;
        } catch (MachineFailure e) {
            calls.report(e, moment.index(), "The metrics of timers or of an index are missing.");
        }
        own.forEach(warnings::putIfAbsent);
        return gauges;
    }
}
