package io.concordat.api.internal;

import io.concordat.api.KeyCodec;
import io.concordat.api.KeyRange;
import io.concordat.api.View;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.util.Map;

/** Reads one outbox without decoding its messages. Confined to the thread that calls the machine. */
public final class OutboxView {
    private final View messages;
    private final View lastNumber;

    public OutboxView(View messages, View lastNumber) {
        this.messages = messages;
        this.lastNumber = lastNumber;
    }

    /** The number of the newest message, even if it was removed; 0 before the first one. */
    public long lastNumber() {
        Bytes last = lastNumber.get(Bytes.EMPTY);
        return last == null ? 0 : last.u64(0);
    }

    /** Leaves out the messages whose numbers are above {@code confirmed}. */
    public OutboxPage page(OutboxRead read, long confirmed) {
        ByteWriter page = new ByteWriter(256);
        if (confirmed > read.after()) {
            long[] previous = {read.after()};
            messages.scan(KeyRange.all().after(key(read.after())).through(key(confirmed)), (key, message) -> {
                long number = number(key);
                requireNext(previous[0], number);
                previous[0] = number;
                return page.u64(number).sized(message).size() < read.bytes();
            });
        }
        return new OutboxPage(holds(read.acknowledged()), lastNumber() > confirmed, page.toBytes());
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

    /** The number of the next waiting message; 0 for none. */
    long firstAfter(long number) {
        // Messages leave in order. Without this check, a store would scan over the removed ones of an empty outbox.
        Map.Entry<Bytes, Bytes> first =
                holds(lastNumber()) ? messages.first(KeyRange.all().after(key(number))) : null;
        return first == null ? 0 : number(first.getKey());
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
