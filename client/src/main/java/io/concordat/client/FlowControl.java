package io.concordat.client;

import io.concordat.config.Limits;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one client from overloading the cluster: it bounds the bytes that all sessions have in flight, and keeps
 * retries a fraction of the useful work. Without the bound, sessions would queue more than a connection carries within
 * a timeout, and then send all of it again. Sessions without room take turns in the order in which they asked.
 * Confined to the client's loop.
 */
final class FlowControl {
    /** More than this would wait at the node instead of here. */
    private static final long BATCHES_IN_FLIGHT = 4;

    private static final int RETRY_COST = 10;
    private static final int MAX_TOKENS = 20 * RETRY_COST;

    private final Loop loop;
    private long most;
    private final Set<ClientSession> waiting = new LinkedHashSet<>();
    private final LongAdder busyAnswers = new LongAdder();
    private long inFlight;
    private @Nullable ClientSession turn;
    private boolean wakingNext;
    private int retryTokens = MAX_TOKENS;

    /** The bound is four batches; one bundle may exceed it. */
    FlowControl(Loop loop, Limits limits) {
        this.loop = loop;
        use(limits);
    }

    void use(Limits limits) {
        most = (long) BATCHES_IN_FLIGHT * limits.batchBytes();
    }

    /** Whether {@code session} may send a bundle now. If not, it is pumped when its turn comes. */
    boolean admits(ClientSession session) {
        if (inFlight < most && (waiting.isEmpty() || session == turn)) {
            return true;
        }
        waiting.add(session);
        return false;
    }

    boolean isWaiting(ClientSession session) {
        return waiting.contains(session);
    }

    void sent(long bytes) {
        inFlight += bytes;
    }

    /** A session had {@code before} bytes in flight, and has only {@code left} now; returns the bytes of these. */
    long answered(long before, List<InFlight> left) {
        long now = left.stream().mapToLong(InFlight::bytes).sum();
        inFlight -= before - now;
        if (now < before && !waiting.isEmpty() && !wakingNext) {
            wakingNext = true;
            loop.execute(this::wakeNext);
        }
        return now;
    }

    void remove(ClientSession session) {
        waiting.remove(session);
    }

    private void wakeNext() {
        wakingNext = false;
        while (inFlight < most && !waiting.isEmpty()) {
            ClientSession next = waiting.iterator().next();
            waiting.remove(next);
            turn = next;
            next.pump();
            turn = null;
        }
    }

    /** Each success pays for a tenth of a retry. */
    void succeeded() {
        retryTokens = Math.min(MAX_TOKENS, retryTokens + 1);
    }

    /** Whether the budget pays for a quick retry. */
    boolean payRetry() {
        if (retryTokens < RETRY_COST) {
            return false;
        }
        retryTokens -= RETRY_COST;
        return true;
    }

    /** A node has answered BUSY; returns the number of failures to compute the pause from. */
    int busy(int failures) {
        busyAnswers.increment();
        return payRetry() ? failures : Integer.MAX_VALUE;
    }

    /** Callable from any thread. */
    long busyAnswers() {
        return busyAnswers.sum();
    }

    /**
     * A bundle that was sent over one connection. From {@code giveUpAt} on, its answer is not awaited any longer.
     *
     * @param bytes its part of the bytes in flight
     * @param begun whether some of its results have arrived
     */
    record InFlight(
            Connection connection, long first, int count, int bytes, long sentAt, long giveUpAt, boolean begun) {
        /** How long the rest of an answer may take before the commands are sent again. */
        private static final long REST_NANOS = 20_000_000;

        boolean covers(long number) {
            return first <= number && number - first < count;
        }

        /**
         * Part of the bundle was answered. The rest follows in the next frame. Or it was not executed, because the
         * session's stored replies have reached their bound; then sending it again acknowledges them.
         */
        InFlight restSoon(long now) {
            return new InFlight(connection, first, count, bytes, sentAt, Math.min(giveUpAt, now + REST_NANOS), true);
        }

        InFlight awaitedAtMost(long nanos) {
            return new InFlight(connection, first, count, bytes, sentAt, Math.min(giveUpAt, sentAt + nanos), begun);
        }
    }

    /** When a session may send again after a node was busy or did not answer. */
    static final class SessionBackoff {
        private final ClusterClient client;
        private final Backoff backoff;
        private final ClientSetup.Timeouts timeouts;
        private long until = Long.MIN_VALUE;

        SessionBackoff(ClusterClient client) {
            this.client = client;
            this.timeouts = client.setup.timeouts();
            this.backoff = new Backoff(timeouts.firstBackoff(), client.random);
        }

        boolean isOver() {
            return client.now() >= until;
        }

        long until() {
            return until;
        }

        /** A node was busy and asks for no retry within {@code retryAfterMillis}. */
        void busy(int failures, int retryAfterMillis) {
            int counted = client.flow.busy(failures);
            until = client.now() + backoff.busy(counted, retryAfterMillis, timeouts.busyBackoff());
        }

        /** Sending unanswered commands again is a retry too: it waits when the budget does not pay for it. */
        void unanswered() {
            if (!client.flow.payRetry()) {
                until = client.now() + backoff.delay(Integer.MAX_VALUE, timeouts.busyBackoff());
            }
        }

        /** Sending again from the first missing number closes a gap. The pause prevents a busy loop if it does not. */
        void gap(int failures) {
            until = client.now() + (failures == 1 ? 0 : backoff.delay(failures, timeouts.longestBackoff()));
        }
    }
}
