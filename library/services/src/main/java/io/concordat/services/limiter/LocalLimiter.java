package io.concordat.services.limiter;

import io.concordat.api.OutcomeException;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.Durations;
import io.concordat.client.internal.Futures;
import io.concordat.runtime.internal.OwnedThreads;
import io.concordat.runtime.internal.ThreadRuntime;
import io.concordat.runtime.internal.Uninterruptibly;
import io.concordat.services.ServiceLink;
import io.concordat.services.internal.ClusterLink;
import io.concordat.services.limiter.LimiterMessages.LimiterRequest;
import io.concordat.services.limiter.internal.Decider;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Decides in this process, from tokens that were reserved in advance. Such a decision costs one atomic subtraction. One
 * request to the group renews the tokens of many names.
 *
 * <p>Reserved tokens count against the limit from the moment the group grants them, so that all clients together never
 * exceed it. They follow demand, and all reservations of a name share a quarter of its burst. The group decides a call
 * that they do not cover, which takes a round trip. That is every call if the burst is below 16 times its cost.
 *
 * <p>When the group has not answered for a second, no call waits for it until it answers again. Thread-safe.
 */
public final class LocalLimiter implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofNanos(Decider.PATIENCE_NANOS);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);
    private static final long CLOSING_STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Thread renewer;
    private final ServiceLink link;
    private final Decider decider;
    private volatile long limitsAskedAt = System.nanoTime() - PATIENCE.toNanos();
    private final AtomicLong users = new AtomicLong(1);
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    private LocalLimiter(ServiceLink link, String prefix) {
        byte[] holder = new byte[LimiterRequest.HOLDER_BYTES];
        new SecureRandom().nextBytes(holder);
        Thread thread = new OwnedThreads().create("concordat-limiter", this::renewAll);
        this.renewer = thread;
        this.link = link;
        this.decider =
                new Decider(link, prefix, Bytes.wrap(holder), ThreadRuntime.CLOCK, () -> LockSupport.unpark(thread));
    }

    /** Starts a limiter with a thread that renews its tokens. */
    static LocalLimiter start(ServiceLink link, String prefix) {
        LocalLimiter limiter = new LocalLimiter(link, prefix);
        limiter.renewer.start();
        return limiter;
    }

    /** Takes one token of {@code name}. False unless {@link #decide} would admit the call. */
    public boolean tryTake(String name) {
        return tryTake(name, 1);
    }

    public boolean tryTake(String name, long cost) {
        return decide(name, cost) == Verdict.ADMITTED;
    }

    /** As {@link #tryTake(String, long)}, but {@code inOutage} answers a call that is {@link Verdict#UNAVAILABLE}. */
    public boolean tryTake(String name, long cost, InOutage inOutage) {
        boolean admit = inOutage.equals(InOutage.ADMIT);
        Verdict verdict = decide(name, cost);
        return verdict == Verdict.ADMITTED || (verdict == Verdict.UNAVAILABLE && admit);
    }

    /** As {@link #decide(String, long, Duration)}, with a second to wait. */
    public Verdict decide(String name, long cost) {
        return decide(name, cost, PATIENCE);
    }

    /**
     * Takes {@code cost} tokens of {@code name} if it has them.
     *
     * @param timeout how long to wait if the group must decide. After that, or on an interrupt, the call is {@link
     *     Verdict#UNAVAILABLE}; its tokens may still be taken
     * @throws IllegalStateException if no limit is stored for the name
     * @throws OutcomeException for a refusal that does not pass by itself, such as {@code WRONG_IDENTITY}
     * @throws IllegalArgumentException for a cost below 1, a negative timeout, or a name that is empty or too long
     */
    public Verdict decide(String name, long cost, Duration timeout) {
        if (cost < 1) {
            throw new IllegalArgumentException("a cost is at least 1, not " + cost);
        }
        if (timeout.isNegative()) {
            throw new IllegalArgumentException("a timeout is not negative: " + timeout);
        }
        Verdict verdict = decideHere(name, cost, timeout);
        if (verdict != null) {
            return verdict;
        }
        return Thread.currentThread().isInterrupted() ? decider.unanswered(name) : ask(name, cost, timeout);
    }

    /** The cluster may have raised the limit for names. It is asked at most once a second, as callers choose names. */
    private @Nullable Verdict decideHere(String name, long cost, Duration timeout) {
        try {
            return decider.decideHere(name, cost);
        } catch (IllegalArgumentException tooLong) {
            long now = System.nanoTime();
            if (!(link instanceof ClusterLink known) || now - limitsAskedAt < PATIENCE.toNanos()) {
                throw tooLong;
            }
            limitsAskedAt = now;
            Futures.await(known.context().refreshLimits(), timeout);
            return decider.decideHere(name, cost);
        }
    }

    private Verdict ask(String name, long cost, Duration timeout) {
        CompletableFuture<Verdict> verdict = decider.ask(name, cost);
        try {
            return verdict.get(Durations.nanos(timeout), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            if (Futures.cause(e) instanceof IllegalArgumentException tooLong) {
                throw new IllegalArgumentException(tooLong.getMessage(), tooLong);
            } else if (Futures.cause(e) instanceof OutcomeException refused) {
                throw new OutcomeException(refused.outcome());
            }
            throw new IllegalStateException(Futures.cause(e).getMessage(), e.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            verdict.cancel(false);
        } catch (TimeoutException e) {
            // A command with a short timeout goes on: its answer starts a reservation for the next calls.
            if (timeout.compareTo(PATIENCE) >= 0) {
                verdict.cancel(false);
            }
        }
        return decider.unanswered(name);
    }

    /**
     * Gives unused tokens back and waits for the answer, for two seconds at most. A {@linkplain LimiterClient#shared
     * shared} limiter does so when its last user closes it.
     */
    @Override
    public void close() {
        if (users.decrementAndGet() <= 0) {
            CompletableFuture<Void> unused = stop();
            Uninterruptibly.join(CLOSE_TIMEOUT, renewer);
        }
    }

    /** Returns false if the limiter is closed. */
    boolean addUser() {
        return !decider.isClosed() && users.getAndUpdate(count -> count > 0 ? count + 1 : count) > 0;
    }

    /** Closes it for all users, without waiting. */
    CompletableFuture<Void> stop() {
        decider.close();
        LockSupport.unpark(renewer);
        return stopped;
    }

    CompletableFuture<Void> stopped() {
        return stopped;
    }

    private void renewAll() {
        while (!decider.isClosed()) {
            LockSupport.parkNanos(this, decider.step());
        }
        long began = System.nanoTime();
        while (!decider.hasGivenBack() && System.nanoTime() - began < Decider.PATIENCE_NANOS) {
            LockSupport.parkNanos(this, Math.min(decider.step(), CLOSING_STEP_NANOS));
        }
        stopped.complete(null);
    }
}
