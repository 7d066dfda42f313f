package io.concordat.services.lock.client;

import io.concordat.api.Group;
import io.concordat.bytes.Bytes;
import io.concordat.client.ClusterClient;
import io.concordat.services.lock.LockMessages.LockPage;
import io.concordat.services.lock.LockMessages.LockQuery;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;

/**
 * The name in the first release.
 *
 * @deprecated use {@code io.concordat.services.lock.LockClient}
 */
@Deprecated
public final class LockClient implements AutoCloseable {
    private final io.concordat.services.lock.LockClient current;

    private LockClient(io.concordat.services.lock.LockClient current) {
        this.current = current;
    }

    public LockClient(ClusterClient cluster, LockOptions options) {
        this(new io.concordat.services.lock.LockClient(cluster, options.current()));
    }

    public static LockClient of(Group group, LockOptions options) {
        return new LockClient(io.concordat.services.lock.LockClient.of(group, options.current()));
    }

    public HeldLock acquire(String name) {
        return new HeldLock(current.acquire(name));
    }

    public HeldLock acquire(String name, Duration patience) {
        return new HeldLock(current.acquire(name, patience));
    }

    public HeldLock acquire(LockRequest request) {
        return new HeldLock(current.acquire(request.current()));
    }

    public Optional<HeldLock> tryAcquire(String name) {
        return current.tryAcquire(name).map(HeldLock::new);
    }

    public Optional<HeldLock> tryAcquire(String name, Duration patience) {
        return current.tryAcquire(name, patience).map(HeldLock::new);
    }

    public Optional<HeldLock> tryAcquire(LockRequest request) {
        return current.tryAcquire(request.current()).map(HeldLock::new);
    }

    public CompletableFuture<HeldLock> acquireAsync(LockRequest request) {
        return forward(current.acquireAsync(request.current()), HeldLock::new, Optional::of);
    }

    public CompletableFuture<Optional<HeldLock>> tryAcquireAsync(LockRequest request) {
        return forward(current.tryAcquireAsync(request.current()), held -> held.map(HeldLock::new), held -> held);
    }

    public Lock asLock(String name) {
        return current.asLock(name);
    }

    public CompletableFuture<LockPage> ask(LockQuery query) {
        return current.ask(query);
    }

    public CompletableFuture<Bytes> sessionId() {
        return current.sessionId();
    }

    @Override
    public void close() {
        current.close();
    }

    /** Unlike {@code thenApply}, cancelling the result leaves the queue, or releases a lock granted meanwhile. */
    @SuppressWarnings("FutureReturnValueIgnored") // the outcome reaches the caller through the result
    private static <S, T> CompletableFuture<T> forward(
            CompletableFuture<S> source, Function<S, T> wrap, Function<T, Optional<HeldLock>> lockIn) {
        CompletableFuture<T> result = new CompletableFuture<>();
        source.whenComplete((value, failure) -> {
            if (failure != null) {
                result.completeExceptionally(failure);
                return;
            }
            T wrapped = wrap.apply(value);
            if (!result.complete(wrapped)) {
                lockIn.apply(wrapped).ifPresent(HeldLock::releaseAsync);
            }
        });
        result.whenComplete((value, failure) -> source.cancel(false));
        return result;
    }
}
