package io.concordat.client.internal.link;

import io.concordat.config.Limits;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one client from overloading the cluster: it bounds the bytes that all sessions have in flight, and keeps
 * retries a fraction of the useful work. Without the bound, sessions would queue more than a connection carries within
 * a timeout, and then send all of it again. Sessions without room take turns in the order in which they asked.
 * Confined to the client's loop.
 */
public final class FlowControl {
    /** More than this would wait at the node instead of here. */
    private static final long BATCHES_IN_FLIGHT = 4;

    private static final int RETRY_COST = 10;
    private static final int MAX_TOKENS = 20 * RETRY_COST;

    private final Loop loop;
    private long most;
    /** Each session is represented by the task that pumps it. */
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    private long inFlight;
    private @Nullable Runnable turn;
    private boolean wakingNext;
    private int retryTokens = MAX_TOKENS;

    /** The bound is four batches; one bundle may exceed it. */
    FlowControl(Loop loop, Limits limits) {
        this.loop = loop;
        use(limits);
    }

    public void use(Limits limits) {
        most = (long) BATCHES_IN_FLIGHT * limits.batchBytes();
    }

    /** The bound on the bytes that all sessions have in flight. */
    public long mostBytes() {
        return most;
    }

    /** Whether {@code session} may send a bundle now. If not, it is pumped when its turn comes. */
    public boolean admits(Runnable session) {
        if (inFlight < most && (waiting.isEmpty() || session == turn)) {
            return true;
        }
        waiting.add(session);
        return false;
    }

    /** The bytes that all sessions have in flight. */
    public long inFlight() {
        return inFlight;
    }

    public boolean isWaiting(Runnable session) {
        return waiting.contains(session);
    }

    /** Returns the bytes that all sessions now have in flight. */
    public long sent(long bytes) {
        inFlight += bytes;
        return inFlight;
    }

    /** A session had {@code before} bytes in flight, and has only {@code left} now; returns the bytes of these. */
    public long answered(long before, List<SentBundle> left) {
        long now = 0;
        for (SentBundle sent : left) {
            now += sent.bytes();
        }
        inFlight -= before - now;
        if (now < before && !waiting.isEmpty() && !wakingNext) {
            wakingNext = true;
            loop.execute(this::wakeNext);
        }
        return now;
    }

    public void remove(Runnable session) {
        waiting.remove(session);
    }

    private void wakeNext() {
        wakingNext = false;
        while (inFlight < most && !waiting.isEmpty()) {
            Runnable next = waiting.iterator().next();
            waiting.remove(next);
            turn = next;
            next.run();
            turn = null;
        }
    }

    /** Each success pays for a tenth of a retry. */
    public void succeeded() {
        retryTokens = Math.min(MAX_TOKENS, retryTokens + 1);
    }

    /** Whether the budget pays for a quick retry. */
    public boolean payRetry() {
        if (retryTokens < RETRY_COST) {
            return false;
        }
        retryTokens -= RETRY_COST;
        return true;
    }

    /** A node has answered BUSY; returns the number of failures to compute the pause from. */
    public int busy(int failures) {
        return payRetry() ? failures : Integer.MAX_VALUE;
    }
}
