package io.concordat.node;

import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Group;
import io.concordat.bytes.Bytes;
import io.concordat.services.counter.CounterClient;
import io.concordat.services.limiter.LimiterClient;
import io.concordat.services.limiter.LocalLimiter;
import io.concordat.services.lock.Election;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockOptions;
import io.concordat.services.lock.LockRequest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The code of users blocks, throws, cancels, interrupts and closes. Other calls are not harmed. */
@Timeout(90)
@Tag("slow")
class ClientCallbacksTest {
    private static final Duration LONG = ofSeconds(30);
    /** No lock of a test becomes free by its lease. */
    private static final LockOptions LASTING =
            LockOptions.ofTtl(Duration.ofHours(1)).withTimeout(LONG);

    private final TestCluster cluster = TestCluster.raft(1)
            .set("limits.name-bytes", "64")
            .services("counter", "lock", "limiter")
            .start();
    private final Group group = cluster.node(1).group("main").within(LONG);
    private final LockClient locks = LockClient.of(group, LASTING);
    private final LockClient other = LockClient.of(group, LASTING);
    private final CompletableFuture<Void> blocked = new CompletableFuture<>();

    @AfterEach
    void close() {
        Thread.interrupted();
        blocked.complete(null);
        cluster.close();
    }

    @Test
    void callbacksThatBlockHoldUpNoOtherResult() throws Exception {
        Thread test = Thread.currentThread();
        CountDownLatch called = new CountDownLatch(50);
        for (int i = 0; i < 50; i++) {
            CompletableFuture<?> unused = CounterClient.of(group).add("n", 1).thenRun(() -> {
                called.countDown();
                if (!test.equals(Thread.currentThread())) {
                    blocked.join();
                }
            });
        }
        assertThat(called.await(30, SECONDS)).isTrue();
        assertThat(CounterClient.of(group).add("n", 1).join().orThrow()).isEqualTo(51);
    }

    @Test
    void aBlockedCallbackOfOneLockHoldsUpNoOtherGrant() {
        HeldLock x = other.acquire("x");
        HeldLock y = other.acquire("y");
        CompletableFuture<?> unused =
                locks.acquireAsync(LockRequest.exclusive("x")).thenRun(blocked::join);
        CompletableFuture<HeldLock> second = locks.acquireAsync(LockRequest.exclusive("y"));
        assertThat(locks.tryAcquire("x")).isEmpty();
        x.close();
        y.close();
        assertThat(second).succeedsWithin(LONG);
    }

    @Test
    void waitsThatAreGivenUpLeaveNoLock() {
        HeldLock held = other.acquire("x");
        LockRequest request = LockRequest.exclusive("x").within(ofSeconds(Long.MAX_VALUE));
        CompletableFuture<?> cancelled = locks.tryAcquireAsync(request);
        CompletableFuture<?> timedOut = locks.tryAcquireAsync(request);
        assertThat(locks.tryAcquire(new LockRequest("x", request.need(), Duration.ofNanos(-1), null)))
                .isEmpty();
        cancelled.cancel(false);
        timedOut.completeExceptionally(new TimeoutException());
        locks.acquireAsync(request).cancel(false);
        held.close();
        assertThat(other.tryAcquire("x", LONG)).isPresent();
    }

    @Test
    void listenersThatThrowBlockOrCloseKeepNoLock() {
        HeldLock x = locks.acquire("x");
        HeldLock y = locks.acquire("y");
        CompletableFuture<Void> called = new CompletableFuture<>();
        x.onLost(() -> {
            throw new AssertionError("a mistake of the user");
        });
        x.onLost(blocked::join);
        x.onLost(locks::close);
        x.onLost(() -> called.complete(null));
        locks.close();
        assertThat(y.isHeld()).isFalse();
        assertThat(called).succeedsWithin(LONG);
        assertThat(other.tryAcquire("y", LONG)).isPresent();
    }

    @Test
    void javaLocksOfOneNameAreOneLockAndKeepTheInterrupt() {
        Thread.currentThread().interrupt();
        locks.asLock("x").lock();
        try {
            assertThat(locks.asLock("x").tryLock()).isTrue();
            locks.asLock("x").unlock();
        } finally {
            locks.asLock("x").unlock();
        }
        assertThatThrownBy(locks.asLock("x")::lockInterruptibly).isInstanceOf(InterruptedException.class);
        assertThat(other.tryAcquire("x")).isPresent();
    }

    @Test
    void aClosedElectionKeepsTheLockUntilItsTaskHasEnded() {
        CompletableFuture<Election> self = new CompletableFuture<>();
        CompletableFuture<Boolean> heldAfterClose = new CompletableFuture<>();
        self.complete(Election.join(locks, "cron", leadership -> {
            self.join().close();
            heldAfterClose.complete(leadership.isHeld());
            blocked.join();
        }));
        assertThat(heldAfterClose).succeedsWithin(LONG).isEqualTo(false);
        assertThat(other.tryAcquire("election/cron")).isEmpty();
        blocked.complete(null);
        assertThat(other.tryAcquire("election/cron", LONG)).isPresent();
    }

    @Test
    @Tag("nightly")
    void aTaskThatNeverEndsLosesTheLeadershipAfterClose() {
        CompletableFuture<Void> leads = new CompletableFuture<>();
        Election election = Election.join(locks, "cron", leadership -> {
            leads.complete(null);
            blocked.join();
        });
        assertThat(leads).succeedsWithin(LONG);
        election.close();
        assertThat(other.tryAcquire("election/cron", LONG)).isPresent();
    }

    @Test
    void closingTheNodeEndsElectionsWaitsAndLimiters() throws Exception {
        CompletableFuture<Thread> leader = new CompletableFuture<>();
        Election.join(locks, "cron", leadership -> {
            leader.complete(Thread.currentThread());
            blocked.get();
        });
        Thread thread = leader.get(30, SECONDS);
        other.acquire("x");
        CompletableFuture<?> waiting = other.acquireAsync(LockRequest.exclusive("x"));
        LocalLimiter limiter = LimiterClient.of(group).local("");
        cluster.stop(1);
        thread.join(LONG.toMillis());
        assertThat(thread.isAlive()).isFalse();
        assertThatThrownBy(() -> waiting.get(30, SECONDS)).hasMessageContaining("closed");
        assertThat(limiter.tryTake("x")).isFalse();
    }

    @Test
    void aNameThatIsTooLongNamesTheLimit() {
        String name = "n".repeat(65);
        String expected = "1 to 64 bytes (limits.name-bytes), not 65";
        CounterClient counters = CounterClient.of(group);
        LimiterClient limits = LimiterClient.of(group);
        assertThat(counters.add(name, 1).join()).asString().contains(expected);
        assertThat(counters.get(name).join()).asString().contains(expected);
        assertThatThrownBy(counters.list(name, Bytes.EMPTY)::join).hasMessageContaining(expected);
        assertThatThrownBy(() -> locks.acquire(name)).hasMessageContaining(expected);
        assertThatThrownBy(limits.take(name, 1)::join).hasMessageContaining(expected);
        assertThatThrownBy(() -> limits.local("").tryTake(name)).hasMessageContaining(expected);
    }
}
