package io.concordat.api;

import io.concordat.api.internal.Keys;
import io.concordat.api.internal.OpenCall;
import io.concordat.api.internal.PartCodecs;
import io.concordat.api.internal.timers.DateQueue;
import io.concordat.api.internal.timers.DueTimers;
import io.concordat.api.internal.timers.TimerQueue;
import io.concordat.bytes.Bytes;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Timers by key, which the engine runs: it calls one callback with the key of each timer that is due. Create them in
 * {@link StateMachine#open}, and use them only on the thread that calls the machine.
 *
 * <pre>{@code
 * leases = new Timers<>(state, "leases", KeyCodec.LONG, (id, at) -> release(id));
 * leases.after(job.id(), Duration.ofSeconds(30), context);
 * }</pre>
 *
 * <p>A timer never runs early. All sets share 1,000 callbacks before the commands of a batch, so a command
 * can come first; it can ask {@link #isDue}. A callback that throws is undone alone, and repeated after a second, then
 * after twice as long each time, up to five minutes. So a machine whose changes cannot be undone is refused.
 *
 * @param <K> the keys
 */
public final class Timers<K> {
    private final KeyedState state;
    private final String name;
    private final Codec<K> keys;
    private final DueTimers<K> set;

    /**
     * @param name must be the same in every version of the machine. The set adopts the timers that {@link StateTimers}
     *     and {@link DateTimers} have stored under this name, whose keys are {@link Codec#UTF8}
     * @param callback gets the key, whose timer is removed by then. It may change the state, and set timers
     */
    public Timers(KeyedState state, String name, Codec<K> keys, BiConsumer<K, Expiry> callback) {
        OpenCall.require(TimerQueue.scopeOf(state, name), "the timers '" + name + "'");
        this.state = state;
        this.name = name;
        this.keys = PartCodecs.inVersion(state, name, Objects.requireNonNull(keys, "keys"));
        this.set = new DueTimers<>(state, name, this.keys, Objects.requireNonNull(callback, "callback"));
        OpenCall opening = OpenCall.current();
        if (opening != null) {
            opening.add(state, name, set);
        }
    }

    /**
     * Sets the timer of {@code key}, in place of one that it has, in {@linkplain Expiry#clusterNanos cluster time}.
     * With a delay of zero or less it runs in the next batch, and with one of centuries never.
     */
    public void after(K key, Duration delay, Expiry context) {
        long nanos = Math.max(0, TimeUnit.NANOSECONDS.convert(delay));
        long now = context.clusterNanos();
        set.inClusterTime(encoded(key), now + Math.min(nanos, Long.MAX_VALUE - now));
    }

    /**
     * Sets the timer of {@code key}, in place of one that it has, to a {@linkplain Expiry#date date}. A date that has
     * passed counts as the present one, so that timer runs after those of this set whose dates have passed.
     */
    public void at(K key, Instant date, Expiry context) {
        Instant earliest = context.hasDate() && date.isBefore(context.date()) ? context.date() : date;
        set.atDate(encoded(key), DateQueue.millis(earliest));
    }

    /** Returns whether the key had a timer. */
    public boolean cancel(K key) {
        return set.cancel(encoded(key));
    }

    /** Whether the key has a timer that has not run yet. */
    public boolean contains(K key) {
        return set.contains(encoded(key));
    }

    /** Whether the time of the key's timer has come, although its callback has not run, or has failed. */
    public boolean isDue(K key, Expiry context) {
        return set.hasFailed(encoded(key)) || set.isDue(encoded(key), context);
    }

    public long count() {
        return set.count();
    }

    private Bytes encoded(K key) {
        Objects.requireNonNull(key, () -> "the key of the timers '" + name + "'");
        return Keys.encode(keys, key, state);
    }
}
