package io.concordat.api.internal;

import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import java.util.Map;
import java.util.Objects;

/**
 * Which history has numbered each waiting message of one queue. The history seldom changes, so it is stored once for
 * each run of messages. An empty history stands for messages from before revision 11, and those need no entry.
 *
 * <pre>
 * empty key        the history of the newest message
 * u64 last number  the history of an earlier run, while one of its messages waits
 * </pre>
 *
 * The layout decides the replicated state, so no release may change it.
 */
final class MessageHistories {
    private final KeyedState runs;

    /** {@code last}: the number with which the run ends; {@link Long#MAX_VALUE} for the newest run. */
    record Run(Bytes history, long last) {}

    MessageHistories(KeyedState runs) {
        this.runs = runs;
    }

    private Bytes newest() {
        return Objects.requireNonNullElse(runs.get(Bytes.EMPTY), Bytes.EMPTY);
    }

    boolean continuesWith(Bytes history) {
        return history.isEmpty() || history.equals(newest());
    }

    /** {@code lastWaiting}: the newest message that waits; 0 for none. */
    void begin(Bytes history, long lastWaiting) {
        if (lastWaiting > 0) {
            runs.put(key(lastWaiting), newest());
        }
        runs.put(Bytes.EMPTY, history);
    }

    /** For a message that waits. */
    Run runOf(long number) {
        Map.Entry<Bytes, Bytes> earlier = runs.first(KeyRange.all().from(key(number)));
        return earlier == null
                ? new Run(newest(), Long.MAX_VALUE)
                : new Run(earlier.getValue(), earlier.getKey().u64(0));
    }

    void removedThrough(long number) {
        runs.scan(KeyRange.all().after(Bytes.EMPTY).through(key(number)), (last, history) -> runs.remove(last));
    }

    private static Bytes key(long number) {
        return new ByteWriter(Long.BYTES).u64(number).toBytes();
    }
}
