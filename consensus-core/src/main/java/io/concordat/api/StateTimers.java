package io.concordat.api;

import io.concordat.api.internal.WatchedState;
import io.concordat.api.internal.WatchedState.TimerUse;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Timers by key, in the keyed state. Deadlines are {@link Command#clusterNanos() cluster time}. A machine returns
 * {@link #nextDeadline} from {@link StateMachine#nextDeadline} and calls {@link #expire} in {@link
 * StateMachine#expire}. Use it only on the thread that calls the machine. For a deadline in the calendar, use {@link
 * DateTimers}.
 */
public final class StateTimers {
    private final String name;
    private final KeyedState deadlines;

    /** Deadline, then key. */
    private final KeyedState queue;

    /** {@code name} must be the same in every version of the machine. A {@link StateMap} may have the same name. */
    public StateTimers(KeyedState state, String name) {
        this(name, scope(state, name));
    }

    /** On a scope that belongs to the caller, except for keys that begin with k or t. */
    StateTimers(String name, KeyedState own) {
        this.name = name;
        this.deadlines = own.scoped(Bytes.utf8("k"));
        this.queue = own.scoped(Bytes.utf8("t"));
    }

    private static KeyedState scope(KeyedState state, String name) {
        Bytes prefix = Bytes.utf8(name);
        if (prefix.isEmpty() || prefix.length() > 127) {
            throw new IllegalArgumentException("the name of timers has 1 to 127 bytes, not '" + name + "'");
        }
        // Maps begin with the plain length of their name.
        KeyedState own = state.scoped(Bytes.concat(Bytes.wrap(new byte[] {(byte) (128 + prefix.length())}), prefix));
        return WatchedState.withName(own, "timers", name);
    }

    /** Sets the timer of {@code key}, in place of one that it has. */
    public void set(String key, long deadlineNanos) {
        report(TimerUse.SET);
        cancel(key);
        Bytes time = ordered(deadlineNanos);
        deadlines.put(Bytes.utf8(key), time);
        queue.put(Bytes.concat(time, Bytes.utf8(key)), Bytes.EMPTY);
    }

    /** Returns whether the key had a timer. */
    public boolean cancel(String key) {
        Bytes name = Bytes.utf8(key);
        Bytes time = deadlines.get(name);
        return time != null && deadlines.remove(name) && queue.remove(Bytes.concat(time, name));
    }

    public OptionalLong deadline(String key) {
        Bytes time = deadlines.get(Bytes.utf8(key));
        return time == null ? OptionalLong.empty() : OptionalLong.of(nanos(time));
    }

    /** The earliest deadline; {@link Long#MAX_VALUE} if there is no timer. */
    public long nextDeadline() {
        report(TimerUse.ASKED);
        Map.Entry<Bytes, Bytes> first = queue.first(KeyRange.all());
        return first == null ? Long.MAX_VALUE : nanos(first.getKey());
    }

    /**
     * Removes each timer that is due and calls {@code action} with its key, in the order of deadlines, then of keys.
     * The action may set and cancel timers. One that it sets in the past runs in the next call.
     */
    public void expire(Expiry due, Consumer<String> action) {
        expire(KeyRange.all(), due::clusterNanos, action);
    }

    /** As above, for the timers in {@code range} of the queue whose deadlines {@code clock} has reached. */
    void expire(KeyRange range, LongSupplier clock, Consumer<String> action) {
        queue.scan(range, (entry, unused) -> {
            if (nanos(entry) > clock.getAsLong()) {
                return false;
            }
            if (queue.remove(entry)) {
                Bytes name = entry.slice(Long.BYTES, entry.length() - Long.BYTES);
                deadlines.remove(name);
                action.accept(name.toUtf8());
            }
            return true;
        });
    }

    public long count() {
        return deadlines.count(KeyRange.all());
    }

    private void report(TimerUse use) {
        if (queue instanceof WatchedState watched) {
            watched.timersUsed(name, use);
        }
    }

    /** Sorts as unsigned bytes like the signed number. */
    private static Bytes ordered(long nanos) {
        return new ByteWriter(Long.BYTES).u64(nanos ^ Long.MIN_VALUE).toBytes();
    }

    private static long nanos(Bytes ordered) {
        return ordered.u64(0) ^ Long.MIN_VALUE;
    }
}
