package io.concordat.api;

import io.concordat.api.internal.WholeText;
import io.concordat.api.internal.timers.DateQueue;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Timers by key that are due at a {@link Expiry#date() date}, in the keyed state. As with {@link StateTimers}, a
 * machine returns {@link #nextDeadline} from {@link StateMachine#nextDeadline} and calls {@link #expire} in {@link
 * StateMachine#expire}. Use it only on the thread that calls the machine.
 *
 * <p>A timer never runs before a batch has shown its date. It can run later than a command with that date: after an
 * outage or a jump of the date by up to five seconds of cluster time, and when very many are due at once. So
 * a command that must not come too late compares the dates itself.
 *
 * <p>While any timer waits, an idle group writes an empty batch every five seconds to learn the date.
 */
public final class DateTimers {
    /** It decides the replicated state, so no release may change it. */
    private static final int MOST_PER_BATCH = 1_000;

    private final DateQueue queue;

    /** {@code name} must be the same in every version of the machine. A map or other timers may have the same name. */
    public DateTimers(KeyedState state, String name) {
        this.queue = new DateQueue(state, name, Codec.UTF8);
    }

    /**
     * Sets the timer of {@code key}, in place of one that it has. The date is rounded up to a whole millisecond. If it
     * has passed, the timer runs in the next batch.
     */
    public void set(String key, Instant date) {
        queue.timers.set(WholeText.utf8(key), DateQueue.millis(date));
    }

    /** Returns whether the key had a timer. */
    public boolean cancel(String key) {
        return queue.timers.cancel(WholeText.utf8(key));
    }

    public Optional<Instant> date(String key) {
        OptionalLong millis = queue.timers.deadline(WholeText.utf8(key));
        return millis.isPresent() ? Optional.of(Instant.ofEpochMilli(millis.getAsLong())) : Optional.empty();
    }

    /**
     * The cluster time at which {@link #expire} must compare the earliest timer with the date again; {@link
     * Long#MAX_VALUE} if there is no timer.
     */
    public long nextDeadline() {
        queue.timers.wired();
        return queue.nextDeadline();
    }

    /**
     * Removes timers that are due and calls {@code action} with their keys, in the order of dates, then of keys. At
     * most 1,000 run in one batch, so that commands continue, and the next batch follows at once. The action may read
     * {@code due.date()}, and set and cancel timers.
     */
    public void expire(Expiry due, Consumer<String> action) {
        if (nextDeadline() > due.clusterNanos()) {
            return;
        }
        long millis = queue.readDate(due);
        if (millis != DateQueue.NO_DATE) {
            queue.timers.expire(KeyRange.all().limit(MOST_PER_BATCH), () -> millis, action);
        }
    }

    public long count() {
        return queue.timers.count();
    }
}
