package io.concordat.protocol.internal;

import io.concordat.error.ErrorCode;
import io.concordat.protocol.AdminRequest.Outcome;
import io.concordat.protocol.Effect;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Pending requests for a snapshot. Each waits for a snapshot that contains everything executed when it arrived.
 * Confined to one loop.
 */
public final class SnapshotRequests {
    private static final int MAX = 64;

    private final Consumer<Effect> out;
    private final TreeMap<Long, Long> waiting = new TreeMap<>();

    public SnapshotRequests(Consumer<Effect> out) {
        this.out = out;
    }

    /** Returns whether the request was accepted. A snapshot at {@code index} or later completes it. */
    public boolean asked(long requestId, long index) {
        if (waiting.size() >= MAX) {
            out.accept(new Effect.AdminDone(
                    requestId, new Outcome.Refused(ErrorCode.BUSY, "too many requests wait for a snapshot")));
            return false;
        }
        waiting.put(requestId, index);
        return true;
    }

    public boolean any() {
        return !waiting.isEmpty();
    }

    public void ready(long index) {
        answer(index, new Outcome.SnapshotTaken(index));
    }

    public void refused(String reason) {
        answer(Long.MAX_VALUE, new Outcome.Refused(ErrorCode.SNAPSHOT_REFUSED, reason));
    }

    private void answer(long index, Outcome outcome) {
        waiting.entrySet().removeIf(each -> {
            boolean answered = each.getValue() <= index;
            if (answered) {
                out.accept(new Effect.AdminDone(each.getKey(), outcome));
            }
            return answered;
        });
    }
}
