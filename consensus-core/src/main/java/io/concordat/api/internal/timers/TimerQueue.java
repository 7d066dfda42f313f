package io.concordat.api.internal.timers;

import io.concordat.api.Codec;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.internal.OpenCall;
import io.concordat.api.internal.StoredValues;
import io.concordat.api.internal.TimerWiring;
import io.concordat.api.internal.WatchedState;
import io.concordat.api.internal.WholeText;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Deadlines by key, in their order. It is a part of the replicated state, so no release may change its layout.
 *
 * <pre>
 * 'k' key           deadline
 * 't' deadline key  empty
 * 'f' key           u64, how often its callback has failed
 * </pre>
 *
 * A deadline is a u64 with an inverted sign, so that it sorts as the signed number. Other keys belong to the caller.
 */
public final class TimerQueue {
    final KeyedState own;
    public final KeyedState queue;
    final KeyedState failures;
    private final KeyedState deadlines;

    private final TimerWiring wiring;

    public TimerQueue(KeyedState own, String name, Codec<?> keys) {
        OpenCall.declare("timers", name, own, keys, null);
        this.wiring = OpenCall.wiringOf(own, name);
        this.own = own;
        this.deadlines = own.scoped(Bytes.utf8("k"));
        StoredValues.Layout layout = (key, deadline, now) -> new StoredValues.Row(name, key, deadline);
        OpenCall.declare(
                new StoredValues("timers", name, deadlines, List.of(new StoredValues.Format(keys, null)), layout));
        this.queue = own.scoped(Bytes.utf8("t"));
        this.failures = own.scoped(Bytes.utf8("f"));
    }

    /** The scope of the timers of this name whose deadlines are cluster time. */
    public static KeyedState scopeOf(KeyedState state, String name) {
        Bytes prefix = WholeText.utf8(name);
        if (prefix.isEmpty() || prefix.length() > 127) {
            throw new IllegalArgumentException("the name of timers has 1 to 127 bytes, not '" + name + "'");
        }
        // Maps begin with the plain length of their name.
        KeyedState own = state.scoped(Bytes.concat(Bytes.wrap(new byte[] {(byte) (128 + prefix.length())}), prefix));
        return WatchedState.withName(own, "timers", name);
    }

    /** The engine runs these timers, or the machine asks for their deadline. */
    public TimerQueue wired() {
        wiring.markWired();
        return this;
    }

    public void set(Bytes key, long deadline) {
        cancel(key);
        add(key, deadline);
    }

    /** For a key that has no timer. */
    void add(Bytes key, long deadline) {
        Bytes time = new ByteWriter(Long.BYTES).u64(deadline ^ Long.MIN_VALUE).toBytes();
        deadlines.put(key, time);
        queue.put(Bytes.concat(time, key), Bytes.EMPTY);
    }

    public boolean cancel(Bytes key) {
        Bytes time = deadlines.get(key);
        return time != null && deadlines.remove(key) && queue.remove(Bytes.concat(time, key));
    }

    public OptionalLong deadline(Bytes key) {
        Bytes time = deadlines.get(key);
        return time == null ? OptionalLong.empty() : OptionalLong.of(deadlineIn(time));
    }

    /** {@link Long#MAX_VALUE} if there is no timer. */
    public long earliest() {
        Map.Entry<Bytes, Bytes> first = queue.first(KeyRange.all());
        return first == null ? Long.MAX_VALUE : deadlineIn(first.getKey());
    }

    /** The first keys whose deadlines {@code now} has reached. */
    List<Bytes> due(long now, int most) {
        List<Bytes> keys = new ArrayList<>();
        queue.scan(KeyRange.all().limit(most), (entry, unused) -> deadlineIn(entry) <= now && keys.add(keyIn(entry)));
        return keys;
    }

    /** Removes the timers in {@code range} of the queue whose deadlines {@code clock} has reached, one by one. */
    public void expire(KeyRange range, LongSupplier clock, Consumer<String> action) {
        queue.scan(range, (entry, unused) -> {
            if (deadlineIn(entry) > clock.getAsLong()) {
                return false;
            }
            if (queue.remove(entry)) {
                deadlines.remove(keyIn(entry));
                action.accept(keyIn(entry).toUtf8());
            }
            return true;
        });
    }

    public long count() {
        return deadlines.count(KeyRange.all());
    }

    private static Bytes keyIn(Bytes entry) {
        return entry.slice(Long.BYTES, entry.length() - Long.BYTES);
    }

    private static long deadlineIn(Bytes ordered) {
        return ordered.u64(0) ^ Long.MIN_VALUE;
    }
}
