package io.concordat.api.internal;

import io.concordat.api.KeyCodec;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;

/**
 * The queue of a {@code StateOutbox}. Its counters hold the last number, one u64, under the empty key, and its {@link
 * MessageHistories} after the byte 'h'.
 */
public final class OutboxView extends MessageQueue {
    private final KeyedState messages;
    private final KeyedState counters;

    public OutboxView(KeyedState messages, KeyedState counters) {
        super(counters.scoped(Bytes.utf8("h")));
        this.messages = messages;
        this.counters = counters;
    }

    @Override
    public long lastNumber() {
        Bytes last = counters.get(Bytes.EMPTY);
        return last == null ? 0 : last.u64(0);
    }

    @Override
    boolean isEmpty() {
        return !holds(lastNumber());
    }

    @Override
    void scanAfter(long after, Visitor visitor) {
        long[] previous = {after};
        messages.scan(KeyRange.all().after(key(after)), (key, message) -> {
            long number = number(key);
            requireNext(previous[0], number);
            previous[0] = number;
            return visitor.visit(number, message);
        });
    }

    @Override
    void append(long number, Bytes message) {
        counters.put(Bytes.EMPTY, new ByteWriter(Long.BYTES).u64(number).toBytes());
        messages.put(key(number), message);
    }

    @Override
    int removeOldest(long through, int most) {
        int[] count = {0};
        messages.scan(
                KeyRange.all().through(key(through)),
                (number, message) -> messages.remove(number) && ++count[0] < most);
        return count[0];
    }

    /**
     * An acknowledgement also removes all earlier messages, so a skipped one would be lost. Removals and restores leave
     * gaps of any length, so only the two ends of a gap are checked.
     */
    private void requireNext(long previous, long number) {
        if (number <= previous || (number > previous + 1 && (holds(previous + 1) || holds(number - 1)))) {
            throw new IllegalStateException("a scan of the outbox gave message " + number + " after " + previous
                    + ", which is not the next one. The messages wait, and none is lost. Restart this member, and"
                    + " report this defect of its state or store");
        }
    }

    /** A store would read every entry to count. Numbers are consecutive between restores, so this adds up the runs. */
    long countFrom(long oldest) {
        long count = 0;
        long first = oldest;
        while (first != 0) {
            long last = endOfRun(first);
            count += last - first + 1;
            first = firstAfter(last);
        }
        return count;
    }

    private long endOfRun(long first) {
        long step = 1;
        while (holds(first + step)) {
            step *= 2;
        }
        long last = first;
        for (step /= 2; step > 0; step /= 2) {
            last += holds(last + step) ? step : 0;
        }
        return last;
    }

    private boolean holds(long number) {
        return messages.get(key(number)) != null;
    }

    private static Bytes key(long number) {
        return KeyCodec.LONG.encode(number);
    }

    private static long number(Bytes key) {
        try {
            return KeyCodec.LONG.decode(key);
        } catch (MalformedException e) {
            throw new IllegalStateException("an outbox holds the foreign key " + key.toHex(), e);
        }
    }
}
