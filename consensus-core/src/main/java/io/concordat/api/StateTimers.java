package io.concordat.api;

import io.concordat.api.internal.Mistake;
import io.concordat.api.internal.WatchedState;
import io.concordat.api.internal.WholeText;
import io.concordat.api.internal.timers.TimerQueue;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Timers by key that a machine runs itself; most machines use {@link Timers}. Deadlines are {@link
 * Command#clusterNanos() cluster time}. A machine returns {@link #nextDeadline} from {@link StateMachine#nextDeadline}
 * and calls {@link #expire} in {@link StateMachine#expire}. Use it only on the thread that calls the machine. For a
 * deadline in the calendar, use {@link DateTimers}.
 */
public final class StateTimers {
    private final String name;
    private final TimerQueue timers;

    /** {@code name} must be the same in every version of the machine. A {@link StateMap} may have the same name. */
    public StateTimers(KeyedState state, String name) {
        this.name = name;
        this.timers = new TimerQueue(TimerQueue.scopeOf(state, name), name, Codec.UTF8);
    }

    /** Sets the timer of {@code key}, in place of one that it has. */
    public void set(String key, long deadlineNanos) {
        if (deadlineNanos < 0) {
            WatchedState.report(
                    timers.queue,
                    new Mistake(
                            "A timer of '" + name + "' has a negative deadline, and would run at once."
                                    + " Probably a sum has overflowed. Use Timers.after, which takes any Duration.",
                            Mistake.Kind.MINOR));
        }
        timers.set(WholeText.utf8(key), deadlineNanos);
    }

    /** Returns whether the key had a timer. */
    public boolean cancel(String key) {
        return timers.cancel(WholeText.utf8(key));
    }

    public OptionalLong deadline(String key) {
        return timers.deadline(WholeText.utf8(key));
    }

    /** The earliest deadline; {@link Long#MAX_VALUE} if there is no timer. */
    public long nextDeadline() {
        return timers.wired().earliest();
    }

    /**
     * Removes each timer that is due and calls {@code action} with its key, in the order of deadlines, then of keys.
     * The action may set and cancel timers. One that it sets in the past runs in the next call.
     */
    public void expire(Expiry due, Consumer<String> action) {
        timers.expire(KeyRange.all(), due::clusterNanos, action);
    }

    public long count() {
        return timers.count();
    }
}
