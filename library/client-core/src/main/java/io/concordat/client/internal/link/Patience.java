package io.concordat.client.internal.link;

import io.concordat.client.internal.Futures;
import io.concordat.runtime.HostRuntime.Clock;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * How long one node may take to accept a connection, or to answer a question of the client itself. A command can go to
 * another node, but an administrator's call may need this very voter. If that voter always takes longer than the usual
 * attempt, no number of attempts would reach it. So they grow while such a call waits. Thread-safe.
 */
public final class Patience {
    /** A change asks at least so many questions in turn, so longer attempts would not fit into its timeout. */
    private static final int QUESTIONS = 6;

    /** A question that was lost is not repeated before its attempt has ended. */
    private static final int LONGEST_FACTOR = 5;

    private record Call(long began, long timeoutNanos) {}

    private final Clock clock;
    private final long usual;
    private final Queue<Call> calls = new ConcurrentLinkedQueue<>();

    Patience(Clock clock, long usualNanos) {
        this.clock = clock;
        this.usual = usualNanos;
    }

    /** Attempts grow from now until {@code result} is done. Returns that future. */
    public <T> CompletableFuture<T> during(long timeoutNanos, CompletableFuture<T> result) {
        Call call = new Call(clock.monotonicNanos(), timeoutNanos);
        calls.add(call);
        Futures.whenDone(result, () -> calls.remove(call));
        return result;
    }

    /** In nanoseconds, for an attempt that begins now. */
    public long attempt() {
        long longest = usual;
        for (Call call : calls) {
            long waited = clock.monotonicNanos() - call.began;
            longest = Math.max(longest, Math.min(waited / 2, call.timeoutNanos / QUESTIONS));
        }
        return Math.min(longest, LONGEST_FACTOR * usual);
    }
}
