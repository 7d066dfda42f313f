package io.concordat.simulation.internal.clients;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.services.ServiceLink;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockOptions;
import io.concordat.services.lock.LockRequest;
import io.concordat.simulation.internal.invariants.LockHolders;
import io.concordat.simulation.internal.invariants.LockHolders.Hold;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A program that uses the production clients of the built-in services. It acquires locks, acquires them again, cancels
 * waits and releases them. It also adds to a counter, which the group hosts only after an upgrade.
 */
public final class SimulatedServiceClient {
    /** How long the session of a lock client outlasts its process. */
    public static final long SESSION_NANOS = 30_000_000_000L;

    private static final long MILLI = 1_000_000;
    private static final int MAX_HOLDS = 2;

    private final String name;
    private final LockHolders holders;
    private final Clock clock;
    private final RandomSource random;
    private final LockClient locks;
    private final Deque<Runnable> releases = new ArrayDeque<>();
    private CompletableFuture<HeldLock> waiting = CompletableFuture.failedFuture(new CancellationException());
    private long nextAt;

    public SimulatedServiceClient(ClientCore client, String name, LockHolders holders) {
        this.name = name;
        this.holders = holders;
        this.clock = client.runtime().clock();
        this.random = client.runtime().random().split();
        this.nextAt = clock.monotonicNanos();
        Duration ttl = Duration.ofMillis(random.between(1_000, 4_000));
        Duration timeout = Duration.ofMillis(random.between(200, 2_000));
        this.locks = new LockClient(client, LockOptions.ofTtl(ttl).withTimeout(timeout));
    }

    /** Called often. A program that is {@code idle} releases its locks and sends nothing else. */
    public void step(boolean idle, @Nullable ClientSession session) {
        holders.check();
        if (idle) {
            waiting.cancel(false);
            releases.forEach(Runnable::run);
            releases.clear();
        } else if (clock.monotonicNanos() - nextAt >= 0) {
            nextAt = clock.monotonicNanos() + random.between(10, random.chance(0.2) ? 3_000 : 300) * MILLI;
            if (!releases.isEmpty() && (releases.size() >= MAX_HOLDS || random.chance(0.6))) {
                releases.remove().run();
            } else if (waiting.isDone() || random.chance(0.3)) {
                acquire();
            } else if (session != null) {
                count(session);
            }
        }
    }

    /** Like an interrupted thread, it cancels the last wait and asks again as the same owner. */
    private void acquire() {
        waiting.cancel(false);
        String lock = random.chance(0.8) ? "x" : "y";
        boolean shared = random.chance(0.2);
        LockRequest request = (shared ? LockRequest.shared(lock) : LockRequest.exclusive(lock)).as("main");
        waiting = locks.acquireAsync(
                random.chance(0.3) ? request.within(Duration.ofMillis(random.below(1_000))) : request);
        CompletableFuture<?> unused = waiting.thenAccept(held -> {
            Hold hold = new Hold(lock, name, shared, held.fence(), held::isHeld);
            holders.acquired(hold);
            releases.add(() -> {
                holders.released(hold);
                CompletableFuture<?> unusedAnswer = held.releaseAsync();
            });
        });
    }

    private static void count(ClientSession session) {
        Function<Bytes, CompletableFuture<Outcome>> submit = command -> session.submit(command, Duration.ofSeconds(1));
        CompletableFuture<?> unused =
                CounterClient.mounted(ServiceLink.of(submit, submit)).add("hits", 1);
    }
}
