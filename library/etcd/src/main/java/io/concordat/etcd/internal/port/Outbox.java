package io.concordat.etcd.internal.port;

import io.concordat.etcd.internal.answer.Answer;
import io.concordat.etcd.internal.answer.Cursor;
import io.concordat.etcd.internal.answer.Piece;
import io.concordat.etcd.internal.answer.Slicer;
import io.concordat.pacing.internal.PortBudget;
import io.concordat.pacing.internal.PortBudget.Use;
import io.netty.buffer.ByteBuf;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The responses of one call that are not encoded yet. They are encoded one slice at a time, as the client reads, so a
 * response of any size takes at most one slice. A small slice is part of the price of a call: without room in the
 * budget a call gets slower, but it never waits for another one.
 *
 * <p>Any thread may add. One thread at a time encodes.
 */
final class Outbox {
    static final int SMALL_SLICE = 1 << 10;
    static final int LARGE_SLICE = 64 << 10;

    /** Beyond so many bytes, those who can wait stop adding. */
    private static final int BACKLOG_BYTES = 32 << 10;

    private static final int ENTRY_BYTES = 1 << 10;

    /**
     * @param lazy whether encoding reads the store, which may take long
     * @param expiry as {@link Outbox#expiry}
     */
    private record Entry(Cursor<Answer> answers, boolean lazy, long weight, boolean paid, long expiry) {}

    private final PortBudget.Account account;
    private final Function<Answer, Piece> framing;
    private final Deque<Entry> entries = new ArrayDeque<>(1);
    private long backlog;
    private @Nullable Slicer current;

    /** {@code framing}: the bytes of one response in the protocol. */
    Outbox(PortBudget.Account account, Function<Answer, Piece> framing) {
        this.account = account;
        this.framing = framing;
    }

    /** {@code length}: negative if the answers are read from the store. */
    synchronized void add(Cursor<Answer> answers, long length, long expiry) {
        boolean paid = !entries.isEmpty() && account.take(Use.SEND_BUFFERS, ENTRY_BYTES);
        long weight = length >= 0 && (paid || entries.isEmpty()) ? length : BACKLOG_BYTES;
        entries.add(new Entry(answers, length < 0, weight, paid, expiry));
        backlog += weight;
    }

    synchronized boolean hasRoom() {
        return backlog < BACKLOG_BYTES;
    }

    synchronized boolean isEmpty() {
        return entries.isEmpty();
    }

    synchronized boolean beginsLazily() {
        return !entries.isEmpty() && entries.element().lazy();
    }

    /**
     * The expiry of the oldest response: the count of bytes written to the store at which its view keeps too much
     * alive.
     */
    synchronized long expiry() {
        return entries.isEmpty() ? Long.MAX_VALUE : entries.element().expiry();
    }

    synchronized void clear() {
        while (!entries.isEmpty()) {
            remove(entries.element());
        }
    }

    private synchronized void remove(Entry first) {
        if (first.equals(entries.peek())) {
            entries.remove();
            backlog -= first.weight();
            account.give(Use.SEND_BUFFERS, first.paid() ? ENTRY_BYTES : 0);
        }
    }

    private synchronized @Nullable Entry first() {
        return entries.peek();
    }

    /**
     * Encodes the next slice. Returns the bytes that it has taken from the budget for that.
     *
     * @param window how much the client accepts now
     * @param lazy whether this thread may read the store
     */
    int encode(ByteBuf out, int window, boolean lazy) {
        if (fill(out, SMALL_SLICE - Slicer.EXCESS, lazy)
                || window <= SMALL_SLICE
                || !account.take(Use.SEND_BUFFERS, LARGE_SLICE)) {
            return 0;
        }
        fill(out.capacity(LARGE_SLICE), Math.min(window, LARGE_SLICE) - Slicer.EXCESS, lazy);
        return LARGE_SLICE;
    }

    /** Returns false if it has stopped at the limit. */
    private boolean fill(ByteBuf out, int limit, boolean lazy) {
        for (Entry entry = first(); entry != null && (lazy || !entry.lazy()); entry = first()) {
            if (current == null) {
                Answer next = entry.answers().next();
                if (next == null) {
                    remove(entry);
                    continue;
                }
                current = new Slicer(framing.apply(next));
            }
            if (!current.fill(out, limit)) {
                return false;
            }
            current = null;
        }
        return true;
    }
}
