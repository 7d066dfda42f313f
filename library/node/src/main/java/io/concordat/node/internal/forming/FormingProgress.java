package io.concordat.node.internal.forming;

import io.concordat.client.ClientException;
import io.concordat.error.ErrorCode;
import io.concordat.text.internal.Logs;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * What the thread that forms or joins waits for. Other threads can read that, and stop it without an interrupt, which
 * would close the files that it writes.
 */
final class FormingProgress {
    private static final Logger LOG = Logs.of(FormingProgress.class);
    private static final long NEWS_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REMINDER_NANOS = TimeUnit.SECONDS.toNanos(15);

    private volatile String state;
    private volatile String reason = "it is asking its peers";
    private volatile boolean stopped;
    private volatile CompletableFuture<Void> waiting = CompletableFuture.completedFuture(null);
    private String logged = "";
    private long loggedAt = System.nanoTime() - NEWS_NANOS;

    /** {@code state} begins each line. */
    FormingProgress(String state) {
        this.state = state;
    }

    /** A new reason is logged as information, one that lasts as a warning. */
    void waitsFor(String why) {
        reason = why;
        long since = System.nanoTime() - loggedAt;
        if (stopped || since < (why.equals(logged) ? REMINDER_NANOS : NEWS_NANOS)) {
            return;
        }
        if (why.equals(logged)) {
            LOG.warn("{}", this);
        } else {
            LOG.info("{}", this);
        }
        logged = why;
        loggedAt += since;
    }

    /** The reasons of the state before no longer hold. */
    void reaches(String state, String why) {
        this.state = state;
        reason = why;
    }

    void pause(Duration time) {
        await(new CompletableFuture<Boolean>().completeOnTimeout(true, time.toNanos(), TimeUnit.NANOSECONDS));
    }

    /** Returns false if it was stopped before {@code future} has ended. */
    boolean await(CompletableFuture<?> future) {
        CompletableFuture<Void> wake = new CompletableFuture<>();
        waiting = wake;
        CompletableFuture<?> unused = future.whenComplete((value, failure) -> wake.complete(null));
        if (!stopped) {
            wake.join();
        }
        return future.isDone();
    }

    /** Throws the failure of {@code request}, or {@link ClientException} if it was stopped. */
    <T> T resultOf(CompletableFuture<T> request) {
        if (!await(request)) {
            throw new ClientException(ErrorCode.NOT_READY, "the node was closed");
        }
        Throwable failure = request.handle((value, thrown) -> thrown).join();
        if (failure instanceof RuntimeException unchecked) {
            throw unchecked;
        }
        return request.join();
    }

    void stop() {
        stopped = true;
        waiting.complete(null);
    }

    boolean isStopped() {
        return stopped;
    }

    @Override
    public String toString() {
        return state + ": " + reason;
    }
}
