package io.concordat.api.internal.timers;

import io.concordat.api.Codec;
import io.concordat.api.Condition;
import io.concordat.api.Expiry;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.Timers;
import io.concordat.api.internal.Duty;
import io.concordat.api.internal.EngineCall;
import io.concordat.api.internal.Keys;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.runtime.internal.Invariant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * The two queues of a set of {@link Timers}, as the engine runs them. A key is in one of them. A timer whose callback
 * has failed waits in cluster time, even if it had a date. One whose callback has missed the date waits
 * for a date before 1970, so it costs nothing until a batch has a date, and then runs at once.
 */
public final class DueTimers<K> implements Duty {
    // These values decide the replicated state, so no release may change them.
    private static final long FIRST_PAUSE_NANOS = 1_000_000_000L;
    private static final long LONGEST_PAUSE_NANOS = 300 * FIRST_PAUSE_NANOS;

    private final String name;
    private final Codec<K> keys;
    private final BiConsumer<K, Expiry> callback;
    private final TimerQueue delays;
    private final DateQueue dates;
    private final TimerQueue dated;

    public DueTimers(KeyedState state, String name, Codec<K> keys, BiConsumer<K, Expiry> callback) {
        this.name = name;
        this.keys = keys;
        this.callback = callback;
        this.delays = new TimerQueue(TimerQueue.scopeOf(state, name), name, keys).wired();
        this.dates = new DateQueue(state, name, keys);
        this.dated = dates.timers.wired();
    }

    public void inClusterTime(Bytes key, long nanos) {
        cancel(key);
        delays.add(key, nanos);
    }

    public void atDate(Bytes key, long millis) {
        cancel(key);
        dated.add(key, millis);
    }

    public boolean cancel(Bytes key) {
        boolean delayed = delays.cancel(key);
        if (delayed) {
            delays.failures.remove(key);
        }
        return dated.cancel(key) || delayed;
    }

    public boolean contains(Bytes key) {
        return delays.deadline(key).isPresent() || dated.deadline(key).isPresent();
    }

    public boolean hasFailed(Bytes key) {
        return delays.failures.get(key) != null;
    }

    public boolean isDue(Bytes key, Expiry now) {
        return delays.deadline(key).orElse(Long.MAX_VALUE) <= now.clusterNanos() || isDueByDate(key, now);
    }

    private boolean isDueByDate(Bytes key, Expiry now) {
        long millis = dated.deadline(key).orElse(Long.MAX_VALUE);
        if (now.hasDate()) {
            return millis <= now.date().toEpochMilli();
        }
        // A "no" would admit a late bid, so the call reads the date, and is refused for that.
        return EngineCall.of(now).awaitsDate()
                && millis != Long.MAX_VALUE
                && (millis < 0 || millis <= now.date().toEpochMilli());
    }

    public long count() {
        return delays.count() + dated.count();
    }

    @Override
    public long nextDeadline() {
        return Math.min(delays.earliest(), dates.nextDeadline());
    }

    @Override
    public long nextDeadlineWithoutDates() {
        return delays.earliest();
    }

    @Override
    public long earliestDate() {
        return dated.earliest();
    }

    @Override
    public List<KeyedState> scopes() {
        return List.of(delays.own, dated.own);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public String describe(Bytes key) {
        return "the timer " + Keys.describe(keys, key) + " of the set '" + name + "'";
    }

    /** Neither queue can keep the other one waiting. A timer that a callback sets waits for the next batch. */
    @Override
    public List<Bytes> due(Expiry now, int most) {
        List<Bytes> byDate = new ArrayList<>();
        if (dates.nextDeadline() <= now.clusterNanos()) {
            long millis = dates.readDate(now);
            byDate = millis == DateQueue.NO_DATE ? byDate : dated.due(millis, most);
        }
        List<Bytes> due = delays.due(now.clusterNanos(), most - Math.min(byDate.size(), most / 2));
        due.addAll(byDate.subList(0, Math.min(byDate.size(), most - due.size())));
        Invariant.check(due.size() <= most, "%d timers exceed their budget of %d", due.size(), most);
        return due;
    }

    @Override
    public int run(Bytes key, Expiry now, int budget) {
        if (isDue(key, now)) {
            removeDue(key, now);
            try {
                callback.accept(keys.decode(key), now);
            } catch (MalformedException e) {
                throw new IllegalStateException("the codec of the timers '" + name + "' cannot read the key " + key, e);
            }
        }
        return 1;
    }

    /** Timers that were adopted from the two older classes may have one key twice. */
    private void removeDue(Bytes key, Expiry now) {
        if (delays.deadline(key).orElse(Long.MAX_VALUE) <= now.clusterNanos()) {
            delays.cancel(key);
            delays.failures.remove(key);
        } else {
            dated.cancel(key);
        }
    }

    @Override
    public void failed(Bytes key, Expiry now) {
        EngineCall.of(now).hide();
        int failures = failuresOf(key);
        long pause = Math.min(LONGEST_PAUSE_NANOS, FIRST_PAUSE_NANOS << Math.min(failures, 16));
        Invariant.check(pause > 0, "a failed timer would run again in the same batch");
        removeDue(key, now);
        delays.set(key, now.clusterNanos() + pause);
        delays.failures.put(key, new ByteWriter(Long.BYTES).u64(failures + 1).toBytes());
    }

    @Override
    public void awaitDate(Bytes key, Expiry now) {
        EngineCall.of(now).hide();
        long deadline = delays.deadline(key).orElse(Long.MAX_VALUE);
        // An earlier callback may have given this timer a date, for which it waits anyway.
        if (deadline <= now.clusterNanos()) {
            removeDue(key, now);
            // The timers keep their order.
            dated.set(key, Long.MIN_VALUE + 1 + Math.max(0, deadline));
        }
    }

    private int failuresOf(Bytes key) {
        Bytes stored = delays.failures.get(key);
        return stored == null ? 0 : (int) stored.u64(0);
    }

    @Override
    public boolean hasCallbacks() {
        return true;
    }

    @Override
    public void report(BiConsumer<String, Long> gauges, BiConsumer<String, String> warnings) {
        // A store reads each entry that it counts.
        long failing = delays.failures.count(KeyRange.all().limit(1_000));
        gauges.accept("timers." + name + ".failing", failing);
        Map.Entry<Bytes, Bytes> first = failing == 0 ? null : delays.failures.first(KeyRange.all());
        if (first != null) {
            warnings.accept(
                    Condition.TIMER_FAILED,
                    "the callback of the timers '" + name + "' has failed " + failuresOf(first.getKey())
                            + " times for the key " + Keys.describe(keys, first.getKey())
                            + ". The log has its exception. Cancel that timer, or deploy a version that mends the"
                            + " callback");
        }
    }
}
