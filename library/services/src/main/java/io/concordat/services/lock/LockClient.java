package io.concordat.services.lock;

import io.concordat.api.Group;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.CloseHooks;
import io.concordat.client.internal.Futures;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.client.internal.group.ServiceContext;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.error.ErrorCode;
import io.concordat.services.ServiceLink;
import io.concordat.services.lock.LockMessages.LockOwner;
import io.concordat.services.lock.LockMessages.LockPage;
import io.concordat.services.lock.LockMessages.LockQuery;
import io.concordat.text.internal.InvisibleEnds;
import io.concordat.text.internal.Logs;
import java.time.Duration;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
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
 * <p>Thread-safe. It has no thread of its own, and is closed with its cluster client at the latest.
 */
public final class LockClient implements AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(1_500);

    private final ClientCore cluster;
    private final AtomicBoolean warnedOfName = new AtomicBoolean();
    private final LockOptions options;
    private final ServiceContext context;
    private final Map<ThreadLock.Holder, Deque<HeldLock>> threadHolds = new ConcurrentHashMap<>();
    /** Elections, and acquisitions that have no result yet. */
    private final CloseHooks children = new CloseHooks();

    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final AtomicLong owners = new AtomicLong();
    private @Nullable LockSession holding;

    private boolean closed;

    /** Only for the other modules of Concordat: as {@link #of}. The caller closes {@code cluster}. */
    @SuppressWarnings("exports")
    public LockClient(ClientCore cluster, LockOptions options) {
        this.context = ServiceContext.of(cluster);
        if (options.session().compareTo(cluster.longestSession()) > 0) {
            Futures.await(context.refreshLimits(), options.timeout());
        }
        if (options.session().compareTo(cluster.longestSession()) > 0) {
            throw new IllegalArgumentException("a hold of " + options.ttl() + " needs a session of " + options.session()
                    + ", but limits.session-life-seconds allows " + cluster.longestSession());
        }
        this.cluster = cluster;
        this.options = options;
        context.closeWithClient(() -> stop(true), ended);
    }

    /**
     * For a group that mounts the lock service. Throws {@link IllegalArgumentException} for a group that this library
     * did not make, and for holds that could outlast their session, and with it the lock. Before that, it waits for the
     * members to confirm the limit. If the limit is lowered later, leases are shortened.
     */
    public static LockClient of(Group group, LockOptions options) {
        if (group instanceof ClientGroup ours) {
            return new LockClient(ours.client(), options);
        }
        throw new IllegalArgumentException("locks need sessions, which " + group + " does not offer");
    }

    CloseHooks children() {
        return children;
    }

    ServiceContext context() {
        return context;
    }

    /** The name of an owner that no other acquisition has. A program may well call its own owners "task-1". */
    String newOwner() {
        return "task~" + owners.incrementAndGet();
    }

    /**
     * Waits in the queue without a limit, also through a failover. Throws {@link LockFailedException}: with LOCK_BUSY
     * when interrupted, with NO_QUORUM or TIMEOUT if the cluster does not take the request. The cluster gets the life
     * of a session for that, at least 30 s, but only {@link LockOptions#timeout} if no quorum accepts connections.
     *
     * <p>If a grant comes too late to be used, as after a pause of the process, the request queues again at the end.
     */
    public HeldLock acquire(String name) {
        return acquire(LockRequest.exclusive(name));
    }

    /**
     * Waits at most {@code timeout}, for the cluster and for the lock together. Then it throws {@link
     * LockFailedException}: with LOCK_BUSY if another owner holds the lock. A cluster that accepts connections gets at
     * least 750 ms to answer.
     */
    public HeldLock acquire(String name, Duration timeout) {
        return acquire(LockRequest.exclusive(name).within(timeout));
    }

    public HeldLock acquire(LockRequest request) {
        try {
            return acquireInterruptibly(request);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LockFailedException(ErrorCode.LOCK_BUSY, "interrupted while waiting for " + request.name());
        }
    }

    HeldLock acquireInterruptibly(LockRequest request) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        CompletableFuture<HeldLock> attempt = start(mine(request));
        try {
            return attempt.get();
        } catch (InterruptedException e) {
            giveUp(attempt);
            throw e;
        } catch (ExecutionException e) {
            throw reason(e);
        }
    }

    HeldLock acquireUninterruptibly(LockRequest request) {
        try {
            return start(mine(request)).join();
        } catch (CompletionException e) {
            throw reason(e);
        }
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

    /**
     * Fails with {@link LockFailedException}. Cancelling the future leaves the queue, unless it has completed: then the
     * caller holds the lock and must release it. A timed {@code get} cancels nothing, so limit the wait with {@link
     * LockRequest#within}. See docs/use/locks.md#asynchronous-code.
     */
    public CompletableFuture<HeldLock> acquireAsync(LockRequest request) {
        CompletableFuture<HeldLock> attempt = start(request);
        return handOver(attempt, attempt);
    }

    /** Empty if the lock was not free within the timeout of the request. Without one, it does not wait. */
    public CompletableFuture<Optional<HeldLock>> tryAcquireAsync(LockRequest request) {
        CompletableFuture<HeldLock> attempt =
                start(request.timeout() == null ? request.within(Duration.ZERO) : request);
        CompletableFuture<Optional<HeldLock>> optional = attempt.thenApply(Optional::of)
                .exceptionally(failure -> {
                    LockFailedException reason = reason(failure);
                    if (reason.code() == ErrorCode.LOCK_BUSY) {
                        return Optional.empty();
                    }
                    throw reason;
                });
        return handOver(attempt, optional);
    }

    /** The result is completed by the client's own threads, so users must not attach callbacks to it. */
    private CompletableFuture<HeldLock> start(LockRequest request) {
        if (InvisibleEnds.occurIn(request.name()) && !warnedOfName.getAndSet(true)) {
            Logs.of(LockClient.class).warn("The lock {}", InvisibleEnds.describe(request.name()));
        }
        LockOwner owner = LockOwner.self(request.owner() == null ? newOwner() : request.owner());
        CompletableFuture<HeldLock> result = new CompletableFuture<>();
        attempt(request, owner, cluster.runtime().clock().monotonicNanos(), result, true);
        children.add(
                () -> {
                    result.completeExceptionally(closedFailure());
                    return CompletableFuture.completedFuture(null);
                },
                result);
        return result;
    }

    private void attempt(
            LockRequest request, LockOwner owner, long began, CompletableFuture<HeldLock> result, boolean first) {
        LockSession session = session();
        if (session == null) {
            result.completeExceptionally(closedFailure());
            return;
        }
        Acquisition acquisition = new Acquisition(session, request, owner, began);
        CompletableFuture<HeldLock> attempt = acquisition.start();
        CompletableFuture<?> unusedResult = Futures.cancelling(attempt, result);
        CompletableFuture<?> unused = attempt.whenComplete((held, failure) -> {
            if (first && acquisition.missedSession()) {
                attempt(request, owner, began, result, false);
            } else if (failure != null) {
                result.completeExceptionally(failure);
            } else if (!result.complete(held)) {
                giveUp(attempt);
            }
        });
    }

    /**
     * The future for a user. Whatever ends it before {@code value} does, such as a cancellation or {@code orTimeout},
     * gives {@code attempt} up.
     */
    private <T> CompletableFuture<T> handOver(CompletableFuture<HeldLock> attempt, CompletableFuture<T> value) {
        CompletableFuture<T> result = new CompletableFuture<>();
        CompletableFuture<?> unused = value.whenCompleteAsync(
                (found, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(reason(failure));
                    } else if (!result.complete(found)) {
                        giveUp(attempt);
                    }
                },
                context::deliver);
        return Futures.cancelling(attempt, result);
    }

    /** A lock that was granted at this moment has no holder, and would be renewed for ever. */
    private static void giveUp(CompletableFuture<HeldLock> attempt) {
        attempt.cancel(false);
        CompletableFuture<?> unused = attempt.thenCompose(HeldLock::releaseAsync);
    }

    private static LockFailedException reason(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        return cause instanceof LockFailedException known
                ? known
                : new LockFailedException(ErrorCode.INTERNAL, cause.toString());
    }

    private static LockFailedException closedFailure() {
        return new LockFailedException(ErrorCode.SESSION_UNKNOWN, "the lock client is closed");
    }

    /**
     * The exclusive lock {@code name} as a Java lock: reentrant per thread, without conditions. If it was lost, {@link
     * Lock#unlock} throws {@link IllegalMonitorStateException}. If waiting would close a cycle, a timed {@code
     * tryLock} returns false at once, and {@code lock} throws {@link LockFailedException}.
     *
     * <p>All objects for one name are the same lock. An interrupt does not end {@code lock} or {@code unlock}.
     */
    public Lock asLock(String name) {
        return new ThreadLock(this, name, threadHolds);
    }

    /**
     * The semaphore {@code name}, in which every call takes permits of its own. All its users must name the same {@code
     * size}, including those of {@link LockRequest#permits}.
     */
    public CountingSemaphore semaphore(String name, int size) {
        return new CountingSemaphore(this, name, size);
    }

    /** One page of locks, holders and waiters. Linearizable. */
    public CompletableFuture<LockPage> ask(LockQuery query) {
        ServiceLink link = ServiceLink.of(
                        bytes -> cluster.query(bytes, options.timeout()),
                        bytes -> cluster.query(bytes, options.timeout()))
                .service(LockMessages.SERVICE);
        // A read has no effect, so without an answer it counts as not executed.
        return Futures.map(
                link.query(LockMessages.encode(query)),
                outcome -> LockSession.read(outcome, LockMessages::decodePage, ErrorCode.NO_QUORUM));
    }

    /** The id of the session that holds the locks, as other tools show it. */
    public CompletableFuture<Bytes> sessionId() {
        LockSession session = session();
        if (session == null) {
            return CompletableFuture.failedFuture(closedFailure());
        }
        return Futures.map(context.awaitOpen(session.session(), options.timeout()), ClientSession::id);
    }

    /** Whether this client or its cluster client was closed. */
    public synchronized boolean isClosed() {
        return closed;
    }

    /**
     * Ends the elections, reports held locks as lost, and releases them by closing the session. Waits 1.5 seconds at
     * most, also in an interrupted thread.
     */
    @Override
    public void close() {
        Futures.await(stop(false), CLOSE_TIMEOUT);
    }

    /** {@code withClient}: the cluster client closes too, and ends idle sessions by its own rules. */
    private CompletableFuture<Void> stop(boolean withClient) {
        LockSession last;
        synchronized (this) {
            if (closed) {
                return ended;
            }
            closed = true;
            last = holding;
        }
        CompletableFuture<Void> stopped = children.run();
        if (last == null) {
            Futures.whenDone(stopped, () -> ended.complete(null));
            return ended;
        }
        boolean idle = withClient && !last.holdsLocks();
        last.afterGrace(CompletableFuture.allOf(stopped, last.end()), () -> {
            if (idle) {
                ended.complete(null);
            } else {
                Futures.whenDone(last.session().close(options.session()), () -> ended.complete(null));
            }
        });
        return ended;
    }

    /** Null after {@link #close}. */
    private synchronized @Nullable LockSession session() {
        if (closed) {
            return null;
        }
        if (holding == null || holding.ended()) {
            holding = new LockSession(cluster, options);
        }
        return holding;
    }

    private static LockRequest mine(LockRequest request) {
        return request.owner() != null
                ? request
                : request.as("thread-" + Thread.currentThread().getId());
    }
}
