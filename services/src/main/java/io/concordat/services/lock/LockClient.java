package io.concordat.services.lock;

import io.concordat.api.Group;
import io.concordat.bytes.Bytes;
import io.concordat.client.ClientException;
import io.concordat.client.ClientGroup;
import io.concordat.client.ClusterClient;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.services.ServiceCatalog.LockProvider;
import io.concordat.services.ServiceLink;
import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.services.lock.LockMessages.LockPage;
import io.concordat.services.lock.LockMessages.LockQuery;
import io.concordat.services.lock.LockSession.Acquisition;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;

/**
 * Acquires locks. The client opens a session for its first lock, and a new one after a loss.
 *
 * <pre>{@code
 * try (HeldLock held = locks.acquire("orders/42", Duration.ofSeconds(5))) {
 *     store.write(row, held.fence());
 * }
 * }</pre>
 *
 * <p>Thread-safe. Do not call blocking methods in callbacks of the cluster client.
 */
public final class LockClient implements AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final ClusterClient cluster;
    private final LockOptions options;
    private final Loop loop;
    private final AtomicLong owners = new AtomicLong();
    private @Nullable LockSession holding;
    private @Nullable CompletableFuture<LockSession> opening;
    private boolean closed;

    /**
     * For a group that mounts the lock service. The caller closes {@code cluster}. Throws {@link
     * IllegalArgumentException} for holds that could outlast their session, and with it the lock.
     */
    public LockClient(ClusterClient cluster, LockOptions options) {
        if (options.session().compareTo(cluster.longestSession()) > 0) {
            throw new IllegalArgumentException("a hold of " + options.ttl() + " needs a session of " + options.session()
                    + ", but limits.session-life-seconds allows " + cluster.longestSession());
        }
        this.cluster = cluster;
        this.options = options;
        this.loop = cluster.runtime().newLoop("locks");
    }

    /** Throws {@link IllegalArgumentException} for a group that this library did not make. */
    public static LockClient of(Group group, LockOptions options) {
        if (group instanceof ClientGroup ours) {
            return new LockClient(ours.client(), options);
        }
        throw new IllegalArgumentException("locks need sessions, which " + group + " does not offer");
    }

    long surplusNanos() {
        return cluster.surplusNanos();
    }

    LockOptions options() {
        return options;
    }

    Clock clock() {
        return cluster.runtime().clock();
    }

    Loop loop() {
        return loop;
    }

    /** Waits without a limit. Throws {@link LockFailedException}; with LOCK_BUSY when interrupted. */
    public HeldLock acquire(String name) {
        return acquire(LockRequest.exclusive(name));
    }

    /** Waits at most {@code timeout}. Throws {@link LockFailedException}; with LOCK_BUSY after the timeout. */
    public HeldLock acquire(String name, Duration timeout) {
        return acquire(LockRequest.exclusive(name).within(timeout));
    }

    public HeldLock acquire(LockRequest request) {
        try {
            return await(acquireAsync(mine(request)));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LockFailedException(ErrorCode.LOCK_BUSY, "interrupted while waiting for " + request.name());
        }
    }

    HeldLock acquireInterruptibly(LockRequest request) throws InterruptedException {
        return await(acquireAsync(mine(request)));
    }

    /** Empty if another owner holds the lock. */
    public Optional<HeldLock> tryAcquire(String name) {
        return tryAcquire(LockRequest.exclusive(name).within(Duration.ZERO));
    }

    /** Empty if the lock was not free within {@code timeout}. */
    public Optional<HeldLock> tryAcquire(String name, Duration timeout) {
        return tryAcquire(LockRequest.exclusive(name).within(timeout));
    }

    public Optional<HeldLock> tryAcquire(LockRequest request) {
        try {
            return Optional.of(acquire(request));
        } catch (LockFailedException e) {
            if (e.code() == ErrorCode.LOCK_BUSY && !Thread.currentThread().isInterrupted()) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Fails with {@link LockFailedException}. Cancelling the future leaves the queue. */
    public CompletableFuture<HeldLock> acquireAsync(LockRequest request) {
        String label = request.owner() == null ? "task-" + owners.incrementAndGet() : request.owner();
        CompletableFuture<HeldLock> result = new CompletableFuture<>();
        session().whenComplete((session, failure) -> {
            if (session == null) {
                result.completeExceptionally(reason(failure));
            } else {
                new Acquisition(session, request, LockOwner.self(label), result).start();
            }
        });
        return result;
    }

    /** Empty if the lock was not free within the timeout of the request. Without one, it does not wait. */
    public CompletableFuture<Optional<HeldLock>> tryAcquireAsync(LockRequest request) {
        LockRequest bounded = request.timeout() == null ? request.within(Duration.ZERO) : request;
        return acquireAsync(bounded).handle((held, failure) -> {
            if (held != null) {
                return Optional.of(held);
            }
            Throwable reason = reason(failure);
            if (reason instanceof LockFailedException e && e.code() == ErrorCode.LOCK_BUSY) {
                return Optional.empty();
            }
            throw new CompletionException(reason);
        });
    }

    /**
     * The exclusive lock {@code name} as a Java lock: reentrant per thread, without conditions. If it was lost, {@link
     * Lock#unlock} throws {@link IllegalMonitorStateException}.
     */
    public Lock asLock(String name) {
        return new ThreadLock(this, name);
    }

    /** One page of locks, holders and waiters. Linearizable. */
    public CompletableFuture<LockPage> ask(LockQuery query) {
        ServiceLink link = ServiceLink.of(
                        bytes -> cluster.query(bytes, options.timeout()),
                        bytes -> cluster.query(bytes, options.timeout()))
                .service(LockProvider.NAME);
        // A read has no effect, so without an answer it counts as not executed.
        return link.query(LockMessages.encode(query))
                .thenApply(outcome -> LockSession.read(outcome, LockMessages::decodePage, ErrorCode.NO_QUORUM));
    }

    /** The id of the session that holds the locks, as other tools show it. */
    public CompletableFuture<Bytes> sessionId() {
        return session().thenApply(session -> session.session().id());
    }

    /** Releases all locks by closing the session. Waits one second at most. */
    @Override
    public void close() {
        CompletableFuture<LockSession> last;
        synchronized (this) {
            closed = true;
            last = opening;
        }
        if (last != null) {
            // A session that is still opening is closed as soon as it is open.
            CompletableFuture<Void> ended = last.thenCompose(session -> {
                session.lost("closed");
                return session.session().close(CLOSE_TIMEOUT);
            });
            try {
                ended.get(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (ExecutionException | TimeoutException e) {
                // A session that could not be closed expires.
                return;
            }
        }
    }

    private synchronized CompletableFuture<LockSession> session() {
        if (closed) {
            return CompletableFuture.failedFuture(
                    new LockFailedException(ErrorCode.SESSION_UNKNOWN, "the lock client is closed"));
        }
        CompletableFuture<LockSession> known = opening;
        boolean usable = known != null
                && !known.isCompletedExceptionally()
                && (holding == null || !holding.ended() || !known.isDone());
        if (known != null && usable) {
            return known;
        }
        LockSession fresh = new LockSession(this);
        holding = fresh;
        CompletableFuture<LockSession> next = cluster.openSession(options.session(), options.timeout(), fresh)
                .thenApply(session -> {
                    fresh.opened(session);
                    return fresh;
                });
        opening = next;
        return next;
    }

    private static LockRequest mine(LockRequest request) {
        return request.owner() != null
                ? request
                : request.as("thread-" + Thread.currentThread().getId());
    }

    private static HeldLock await(CompletableFuture<HeldLock> future) throws InterruptedException {
        try {
            return future.get();
        } catch (InterruptedException e) {
            if (!future.cancel(false)) {
                // It was granted at the moment of the interrupt. Without a holder it would be renewed for ever.
                CompletableFuture<?> unused = future.thenCompose(HeldLock::releaseAsync);
            }
            throw e;
        } catch (CancellationException e) {
            throw new LockFailedException(ErrorCode.LOCK_BUSY, "cancelled");
        } catch (ExecutionException e) {
            Throwable reason = reason(e);
            if (reason instanceof LockFailedException failed) {
                throw failed;
            }
            throw new LockFailedException(ErrorCode.INTERNAL, String.valueOf(reason));
        }
    }

    private static Throwable reason(@Nullable Throwable failure) {
        Throwable at = failure;
        while ((at instanceof CompletionException || at instanceof ExecutionException) && at.getCause() != null) {
            at = at.getCause();
        }
        if (at instanceof ClientException e) {
            // Opening the session has failed, so the command was not sent.
            ErrorCode code = e.code() == ErrorCode.TIMEOUT ? ErrorCode.NO_QUORUM : e.code();
            return new LockFailedException(code, String.valueOf(e.getMessage()));
        }
        return at == null ? new LockFailedException(ErrorCode.INTERNAL, "no reason") : at;
    }

    static final class ThreadLock implements Lock {
        private final LockClient client;
        private final String name;
        /** What the thread holds, the last acquisition first. */
        private final ThreadLocal<Deque<HeldLock>> mine = ThreadLocal.withInitial(ArrayDeque::new);

        ThreadLock(LockClient client, String name) {
            this.client = client;
            this.name = name;
        }

        @Override
        public void lock() {
            boolean interrupted = false;
            try {
                while (true) {
                    try {
                        lockInterruptibly();
                        return;
                    } catch (InterruptedException e) {
                        interrupted = true;
                    }
                }
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        @Override
        public void lockInterruptibly() throws InterruptedException {
            mine.get().push(client.acquireInterruptibly(LockRequest.exclusive(name)));
        }

        @Override
        public boolean tryLock() {
            return client.tryAcquire(name).map(this::keep).orElse(false);
        }

        @Override
        public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
            try {
                Duration timeout = Duration.ofNanos(Math.max(0, unit.toNanos(time)));
                return keep(
                        client.acquireInterruptibly(LockRequest.exclusive(name).within(timeout)));
            } catch (LockFailedException e) {
                if (e.code() == ErrorCode.LOCK_BUSY) {
                    return false;
                }
                throw e;
            }
        }

        private boolean keep(HeldLock held) {
            mine.get().push(held);
            return true;
        }

        @Override
        public void unlock() {
            HeldLock held = mine.get().poll();
            if (held == null) {
                throw new IllegalMonitorStateException("this thread does not hold " + name);
            }
            if (mine.get().isEmpty()) {
                mine.remove();
            }
            if (!held.release()) {
                throw new IllegalMonitorStateException(name + " was lost before it was unlocked");
            }
        }

        @Override
        public Condition newCondition() {
            throw new UnsupportedOperationException("a lock of a cluster has no conditions");
        }
    }
}
