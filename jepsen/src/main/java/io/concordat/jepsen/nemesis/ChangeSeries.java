package io.concordat.jepsen.nemesis;

import io.concordat.client.ClientException;
import io.concordat.error.ErrorCode;
import io.concordat.jepsen.nemesis.Nemesis.Fault;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An administrator who makes one change after the other while its fault lasts. It has a thread of its own, because a
 * change may wait for a node that only the scheduler can heal. A later fault continues where the last one has ended.
 * Thread-safe.
 */
final class ChangeSeries {
    private static final long PAUSE_MILLIS = 300;

    /** It is repeated until it succeeds. Returns whether it has changed the cluster. */
    interface Step {
        boolean take() throws IOException, TimeoutException;
    }

    private final Executor threads;
    private final Queue<Step> steps = new ArrayDeque<>();
    private final AtomicInteger changes = new AtomicInteger();
    /** Null between two faults. */
    private @Nullable Supplier<List<Step>> plan;

    private boolean running;
    private @Nullable Exception failure;

    ChangeSeries(Executor threads) {
        this.threads = threads;
    }

    /** @param next asked for further steps whenever none is left */
    synchronized Fault begin(String description, Supplier<List<Step>> next) {
        plan = next;
        if (!running) {
            running = true;
            threads.execute(this::run);
        }
        return new Fault(description, this::end, () -> changes.getAndSet(0));
    }

    /** Whether its fault lasts, and has changed nothing so far. */
    synchronized boolean awaitsChange() {
        return plan != null && failure == null && changes.get() == 0;
    }

    private synchronized void end() throws IOException {
        plan = null;
        if (failure != null) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    private synchronized @Nullable Step next(boolean taken) {
        if (taken) {
            steps.remove();
        }
        if (plan == null) {
            running = false;
            return null;
        }
        if (steps.isEmpty()) {
            steps.addAll(plan.get());
        }
        return steps.element();
    }

    private void run() {
        try {
            for (Step step = next(false); step != null; step = next(attempt(step))) {
                TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            }
        } catch (IOException | TimeoutException | InterruptedException | RuntimeException e) {
            synchronized (this) {
                failure = e;
            }
        }
    }

    private boolean attempt(Step step) throws IOException, TimeoutException {
        try {
            if (step.take()) {
                changes.incrementAndGet();
            }
            return true;
        } catch (ClientException e) {
            // Other faults explain every other refusal.
            if (e.code() == ErrorCode.USAGE || e.code() == ErrorCode.VERIFICATION_FAILED) {
                throw e;
            }
            return false;
        }
    }
}
