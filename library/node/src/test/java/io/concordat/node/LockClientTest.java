package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.error.ErrorCode;
import io.concordat.services.internal.catalog.ServiceCatalog;
import io.concordat.services.lock.CountingSemaphore;
import io.concordat.services.lock.FencedResource;
import io.concordat.services.lock.FencedResource.StaleFenceException;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockFailedException;
import io.concordat.services.lock.LockMessages.LockNeed;
import io.concordat.services.lock.LockMessages.LockQuery;
import io.concordat.services.lock.LockOptions;
import io.concordat.services.lock.LockRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Locks from a program's side, on an embedded node. The simulator's {@code LockTimingTest} checks their times. */
@Tag("slow")
class LockClientTest {
    private final Node node = started();
    private final LockClient locks = LockClient.of(node.group("main"), PatientLocks.OPTIONS);

    private static Node started() {
        try {
            return Concordat.inMemory()
                    .host("main", ServiceCatalog.onClassPath().mount(List.of("counter", "lock"), Limits.DEFAULTS))
                    .start();
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    @AfterEach
    void close() {
        locks.close();
        node.close();
    }

    private LockClient another(LockOptions options) {
        return LockClient.of(node.group("main"), options);
    }

    @Test
    void theReadmesLinesRun() {
        FencedResource<List<String>> store = new FencedResource<>(new ArrayList<>());
        try (HeldLock held = locks.acquire("orders/42", ofSeconds(60))) {
            store.use(held.fence(), rows -> rows.add("paid"));
            assertThat(held.isHeld()).isTrue();
            assertThat(held.remaining()).isBetween(Duration.ofMinutes(45), Duration.ofMinutes(50));
        }
        try (LockClient other = another(PatientLocks.OPTIONS);
                HeldLock next = other.acquire("orders/42")) {
            store.use(next.fence(), rows -> rows.add("sent"));
            assertThatThrownBy(() -> store.use(next.fence() - 1, rows -> rows.add("late")))
                    .isInstanceOf(StaleFenceException.class);
        }
    }

    @Test
    void everyCallOfOneThreadTakesPermitsOfACountingSemaphore() {
        CountingSemaphore semaphore = locks.semaphore("s", 4);
        HeldLock one = semaphore.acquire();
        HeldLock two = semaphore.acquire(2);
        assertThat(semaphore.tryAcquire(2, Duration.ZERO)).isEmpty();
        assertThat(semaphore.tryAcquire()).isPresent();
        assertThat(semaphore.tryAcquire()).isEmpty();
        assertThat(locks.tryAcquire(LockRequest.permits("s", 1, 4).within(Duration.ZERO)))
                .isEmpty();

        CompletableFuture<HeldLock> three = semaphore.acquireAsync(3);
        CompletableFuture.runAsync(one::close).join();
        assertThat(three).isNotDone();
        two.close();
        assertThat(three.join().fence()).isGreaterThan(two.fence());
        assertThatThrownBy(() -> semaphore.acquire(5)).hasMessage("5 permits of 4");
        assertThatThrownBy(() -> locks.semaphore("s", 0)).hasMessageContaining("at least 1 permit");
    }

    @Test
    void aCallDoesNotShareThePermitOfAnOwnerThatTheProgramHasNumbered() {
        try (HeldLock held = locks.acquire(LockRequest.permits("one", 1, 1).as("task-1"))) {
            assertThat(locks.semaphore("one", 1).tryAcquire()).isEmpty();
            assertThat(held.isHeld()).isTrue();
        }
    }

    /** The group would end the session, and with it the lock, while this client still counts on it. */
    @Test
    void holdsLongerThanASessionCanLastAreRefused() throws Exception {
        try (Node shortLived = Concordat.inMemory()
                        .set("limits.session-life-seconds", "60")
                        .host("main", ServiceCatalog.onClassPath().mount(List.of("lock"), Limits.DEFAULTS))
                        .start();
                LockClient fitting = LockClient.of(
                        shortLived.group("main"),
                        LockOptions.ofTtl(ofSeconds(30)).withTimeout(ofSeconds(60)))) {
            assertThat(fitting.acquire("x").remaining()).isLessThan(ofSeconds(30));
            LockOptions longer = LockOptions.ofTtl(ofSeconds(300));
            assertThatThrownBy(() -> LockClient.of(shortLived.group("main"), longer))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("limits.session-life-seconds");
        }
    }

    /** The session was not open yet when the client was closed. */
    @Test
    void aClosedClientAcquiresNothing() {
        LockClient hasty = another(LockOptions.ofTtl(ofSeconds(1)));
        // Otherwise the grant could arrive before the client is closed.
        HeldLock first = locks.acquire("x");
        CompletableFuture<HeldLock> late = hasty.acquireAsync(LockRequest.exclusive("x"));
        hasty.close();
        first.close();
        assertThat(late).failsWithin(60, SECONDS);
        assertThat(locks.tryAcquire("x", ofSeconds(60))).isPresent();
    }

    @Test
    void whatIsHeldIsBusyForOthersAndReentrantForItsThread() {
        try (LockClient other = another(PatientLocks.OPTIONS);
                HeldLock held = locks.acquire("x")) {
            assertThat(other.tryAcquire("x")).isEmpty();
            try (HeldLock again = locks.acquire("x")) {
                assertThat(again.fence()).isEqualTo(held.fence());
                assertThat(again.holds()).isEqualTo(2);
            }
            assertThat(other.tryAcquire("x")).isEmpty();
            assertThat(held.isHeld()).isTrue();
        }
        assertThat(locks.tryAcquire("x")).isPresent();
    }

    @Test
    void waitersAreServedInOrderAndSharedOnesTogether() throws Exception {
        HeldLock held = locks.acquire("x");
        CompletableFuture<HeldLock> writer = locks.acquireAsync(LockRequest.exclusive("x"));
        awaitWaiting("x", 1);
        List<CompletableFuture<HeldLock>> readers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            readers.add(locks.acquireAsync(LockRequest.shared("x")));
        }
        awaitWaiting("x", 4);
        held.close();
        HeldLock second = writer.get(60, SECONDS);
        assertThat(readers).noneMatch(CompletableFuture::isDone);
        second.close();
        for (CompletableFuture<HeldLock> reader : readers) {
            assertThat(reader.get(60, SECONDS).fence()).isGreaterThan(second.fence());
        }
    }

    private void awaitWaiting(String name, int count) {
        eventually(
                count + " wait for " + name,
                () -> locks.ask(new LockQuery.Info(Bytes.utf8(name), 0)).join().locks().stream()
                        .anyMatch(lock -> lock.waiting() == count));
    }

    @Test
    void aCancelledWaiterLeavesTheQueue() throws Exception {
        try (HeldLock held = locks.acquire("x")) {
            CompletableFuture<HeldLock> waiter = locks.acquireAsync(LockRequest.exclusive("x"));
            awaitWaiting("x", 1);
            waiter.cancel(false);
            awaitWaiting("x", 0);
            assertThat(held.isHeld()).isTrue();
        }
    }

    @Test
    void theVictimOfADeadlockGetsTheCycle() throws Exception {
        HeldLock ax = locks.acquireAsync(LockRequest.exclusive("x").as("a")).get(60, SECONDS);
        locks.acquireAsync(LockRequest.exclusive("y").as("b")).get(60, SECONDS);
        CompletableFuture<HeldLock> ay =
                locks.acquireAsync(LockRequest.exclusive("y").as("a"));
        awaitWaiting("y", 1);
        assertThatThrownBy(() -> locks.acquire(LockRequest.exclusive("x").as("b")))
                .isInstanceOfSatisfying(LockFailedException.class, e -> {
                    assertThat(e.code()).isEqualTo(ErrorCode.DEADLOCK);
                    assertThat(e.cycle().stream()
                                    .map(s -> s.owner().label().toUtf8()
                                            + s.lock().toUtf8()))
                            .containsExactly("bx", "ay");
                });
        assertThat(ay).isNotDone();
        assertThat(ax.isHeld()).isTrue();
    }

    @Test
    void semaphoresLetInAsManyAsTheirSize() {
        LockRequest two = LockRequest.permits("pool", 2, 3).within(ofMillis(0));
        HeldLock first = locks.acquire(two.as("1"));
        assertThat(locks.tryAcquire(two.as("2"))).isEmpty();
        assertThat(locks.tryAcquire(
                        LockRequest.permits("pool", 1, 3).within(ofMillis(0)).as("3")))
                .isPresent();
        assertThatThrownBy(() -> locks.tryAcquire(new LockRequest("pool", LockNeed.EXCLUSIVE, ofMillis(0), "4")))
                .isInstanceOfSatisfying(
                        LockFailedException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.LOCK_MISMATCH));
        assertThat(first.release()).isTrue();
        assertThat(first.release()).isFalse();
    }

    @Test
    void asAJavaLockItExcludesThreads() throws Exception {
        Lock lock = locks.asLock("counter");
        int[] counter = {0};
        List<Thread> threads = new ArrayList<>();
        for (int t = 0; t < 4; t++) {
            Thread thread = new Thread(() -> {
                for (int i = 0; i < 25; i++) {
                    lock.lock();
                    try {
                        counter[0]++;
                    } finally {
                        lock.unlock();
                    }
                }
            });
            thread.start();
            threads.add(thread);
        }
        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(counter[0]).isEqualTo(100);
        assertThat(lock.tryLock(60, SECONDS)).isTrue();
        lock.unlock();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }
}
