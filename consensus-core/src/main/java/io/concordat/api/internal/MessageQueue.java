package io.concordat.api.internal;

import io.concordat.api.KeyedState;
import io.concordat.api.internal.OutboxPage.Rest;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;

/**
 * The encoded messages of an outbox, or of one party. They leave in the order of their numbers. Confined to the thread
 * that calls the machine.
 */
public abstract class MessageQueue {
    /** The limits of a page that is sent to a client. They decide results, so no release may change them. */
    public static final int PAGE_MESSAGES = 1_024;
    /**
     * A page must fit into a reply even with the smallest frames that a cluster can have. This is also the limit of one
     * message, because a message that fits no reply would hold up all later ones.
     */
    public static final int PAGE_BYTES = 128 << 10;

    private final MessageHistories histories;

    interface Visitor {
        boolean visit(long number, Bytes message);
    }

    /** Which messages a page may hold: those after one number and up to another, as far as they fit. */
    public record Window(long after, long through, int messages, int bytes) {
        public static final Window OLDEST = new Window(0, Long.MAX_VALUE, PAGE_MESSAGES, PAGE_BYTES);
    }

    MessageQueue(KeyedState histories) {
        this.histories = new MessageHistories(histories);
    }

    /** The number of the newest message, even if it was removed; 0 before the first one. */
    public abstract long lastNumber();

    abstract boolean isEmpty();

    /** Visits the messages after {@code number}, of a queue that is not empty. The visitor may not write. */
    abstract void scanAfter(long number, Visitor visitor);

    abstract void append(long number, Bytes message);

    /** Returns how many it has removed. */
    abstract int removeOldest(long through, int most);

    /** Returns the message's number, which is above {@code floor}. Both values are those of the present call. */
    public long add(Bytes message, long floor, Bytes history) {
        long last = lastNumber();
        if (!histories.continuesWith(history)) {
            histories.begin(history, isEmpty() ? 0 : last);
        }
        long number = Math.max(last, floor) + 1;
        append(number, message);
        return number;
    }

    /** The number of the next waiting message; 0 for none. */
    public long firstAfter(long number) {
        long[] first = {0};
        // Without this check, a store would scan over the removed messages of an empty outbox.
        if (!isEmpty()) {
            scanAfter(number, (next, message) -> {
                first[0] = next;
                return false;
            });
        }
        return first[0];
    }

    /** The history that has numbered a message that waits. */
    public Bytes historyOf(long number) {
        return histories.runOf(number).history();
    }

    /** Whether a message up to {@code number} waits. */
    public boolean holdsUpTo(long number) {
        long oldest = firstAfter(0);
        return oldest > 0 && oldest <= number;
    }

    /** Removes up to {@code most} messages, and returns their count. It never grows the state. */
    public int remove(long through, int most) {
        int count = removeOldest(through, most);
        if (count > 0) {
            histories.removedThrough(count < most ? through : isEmpty() ? Long.MAX_VALUE : firstAfter(0) - 1);
        }
        return count;
    }

    public OutboxPage page(Window window, boolean byEngine) {
        Rest rest = lastNumber() > window.through() ? Rest.UNCONFIRMED : Rest.NOTHING;
        long first = window.through() > window.after() ? firstAfter(window.after()) : 0;
        if (first == 0 || first > window.through()) {
            return new OutboxPage("", byEngine, rest, Bytes.EMPTY, Bytes.EMPTY);
        }
        MessageHistories.Run run = histories.runOf(first);
        ByteWriter page = new ByteWriter(256);
        int[] count = {0};
        boolean[] cut = {false};
        scanAfter(window.after(), (number, message) -> {
            if (number > window.through()) {
                return false;
            }
            boolean full = count[0] == window.messages() || page.size() + message.length() > window.bytes();
            cut[0] = number > run.last() || (full && count[0] > 0);
            if (!cut[0]) {
                page.u64(number).sized(message);
                count[0]++;
            }
            return !cut[0];
        });
        return new OutboxPage("", byEngine, cut[0] ? Rest.MORE : rest, run.history(), page.toBytes());
    }
}
