package io.concordat.spring;

import static java.time.Duration.ZERO;
import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.bytes.Bytes;
import io.concordat.node.ClusterInit;
import io.concordat.node.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import io.concordat.services.lock.LockMessages.LockQuery;
import io.concordat.services.lock.LockMessages.LockView;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.Lock;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;

/** The adapters keep the contracts of ShedLock and of {@link Lock}. The tests share a node and use different names. */
@Timeout(90)
@SuppressWarnings("LockNotBeforeTry") // Unlocking is what the tests check.
class LockAdaptersTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    static Path directory;

    private static Node node;
    private static ConcordatClient client;
    private static ConcordatLockProvider provider;
    private static ConcordatLockRegistry registry;

    @BeforeAll
    static void start() throws Exception {
        new ClusterInit(directory, "raft", 1, List.of("127.0.0.1"), PortAllocator.freeRun(10), Map.of(), false).write();
        node = Concordat.node(directory.resolve("node-1")).start();
        client = connect();
        StarterTest.await(node::ready);
        provider = new ConcordatLockProvider(client, "");
        registry = new ConcordatLockRegistry(client, "");
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    @Test
    void theStarterProvidesBothAdaptersUnderThePrefix() {
        application().withPropertyValues("concordat.locks.prefix=billing/").run(context -> {
            assertThat(context.getBean(LockProvider.class).lock(job("daily", HOUR, ZERO)))
                    .isPresent();
            context.getBean(LockRegistry.class).obtain(42).lock();
            assertThat(context.getBean(ConcordatLockProvider.class).fence("daily"))
                    .isEqualTo(holder("billing/daily").fence());
            assertThat(context.getBean(ConcordatLockRegistry.class).fence(42))
                    .isEqualTo(holder("billing/42").fence());
        });
    }

    @Test
    void theBeansOfTheApplicationWin() {
        application()
                .withBean(LockProvider.class, () -> configuration -> Optional.empty())
                .withBean(LockRegistry.class, DefaultLockRegistry::new)
                .run(context -> assertThat(context)
                        .doesNotHaveBean(ConcordatLockProvider.class)
                        .doesNotHaveBean(ConcordatLockRegistry.class));
    }

    @Test
    void withoutTheLibrariesThereAreNoAdapters() {
        application()
                .withClassLoader(new FilteredClassLoader("net.javacrumbs", "org.springframework.integration"))
                .run(context -> assertThat(context)
                        .hasSingleBean(ConcordatClient.class)
                        .doesNotHaveBean(ConcordatLockProvider.class)
                        .doesNotHaveBean(ConcordatLockRegistry.class));
    }

    @Test
    void aJobExcludesEvenItsOwnThreadUntilItUnlocks() {
        SimpleLock first = lock("once", HOUR, ZERO);
        long fence = provider.fence("once");
        assertThat(provider.lock(job("once", HOUR, ZERO))).isEmpty();
        assertThat(provider.fence("once")).isEqualTo(fence);

        first.unlock();

        assertThatThrownBy(() -> provider.fence("once")).isInstanceOf(IllegalStateException.class);
        lock("once", HOUR, ZERO);
        assertThat(provider.fence("once")).isGreaterThan(fence);
    }

    @Test
    void bothTimesOfAJobOutliveItsProcess() {
        try (ConcordatClient leaving = connect()) {
            LockProvider its = new ConcordatLockProvider(leaving, "");
            its.lock(job("finished", Duration.ofHours(5), HOUR)).orElseThrow().unlock();
            assertThat(its.lock(job("running", Duration.ofDays(3), ZERO))).isPresent();
        }

        assertThat(lease("finished")).isBetween(Duration.ofMinutes(58), HOUR);
        assertThat(lease("running")).isEqualTo(Duration.ofDays(3));
    }

    @Test
    void aJobThatOverrunsKeepsItsOldFenceAndCannotDisturbTheNextRun() throws Exception {
        SimpleLock late = lock("overrun", ZERO, ZERO);
        StarterTest.await(() -> locks("overrun").isEmpty());
        SimpleLock lateToo = inOtherThread(() -> lock("overrun", Duration.ofMillis(1), ZERO));
        StarterTest.await(() -> locks("overrun").isEmpty());
        inOtherThread(() -> lock("overrun", HOUR, ZERO));

        assertThat(provider.fence("overrun")).isLessThan(holder("overrun").fence());
        assertThat(lateToo.extend(Duration.ofHours(2), ZERO)).isEmpty();
        late.unlock();
        assertThat(lease("overrun")).isEqualTo(HOUR);
    }

    @Test
    void anExtensionReplacesBothTimesAndKeepsTheFence() throws Exception {
        SimpleLock first = lock("extended", HOUR, ZERO);
        long fence = provider.fence("extended");
        assertThatThrownBy(() -> first.extend(Duration.ofDays(29), ZERO)).hasMessageContaining("session lasts only");

        SimpleLock second = inOtherThread(
                () -> first.extend(Duration.ofHours(9), Duration.ofHours(2)).orElseThrow());

        assertThat(lease("extended")).isEqualTo(Duration.ofHours(9));
        assertThat(provider.fence("extended")).isEqualTo(fence);
        assertThatThrownBy(first::unlock).isInstanceOf(IllegalStateException.class);
        second.unlock();
        assertThat(lease("extended")).isBetween(HOUR, Duration.ofHours(2));
    }

    @Test
    void aJobLocksAgainAfterItsSessionWasEnded() {
        SimpleLock lost = lock("ended", HOUR, HOUR);
        endSessionThatHolds("ended");

        lock("ended", Duration.ofHours(2), ZERO);
        lost.unlock();

        assertThat(lease("ended")).isEqualTo(Duration.ofHours(2));
    }

    @Test
    void wrongRequestsNameTheirCause() {
        assertThatThrownBy(() -> lock("long", Duration.ofDays(31), ZERO))
                .hasMessageContaining("limits.session-life-seconds");
        assertThatThrownBy(() -> lock("x".repeat(257), HOUR, ZERO))
                .isInstanceOf(LockException.class)
                .hasMessageContaining("limits.name-bytes");
        assertThatThrownBy(() -> registry.obtain(new Object())).hasMessageContaining("not a java.lang.Object");
    }

    @Test
    void aRegistryLockIsReentrantAndBelongsToItsThread() throws Exception {
        Lock lock = registry.obtain("nested");
        lock.lock();
        assertThat(registry.obtain("nested").tryLock()).isTrue();
        lock.unlock();

        assertThat(inOtherThread(() -> lock.tryLock() || lock.tryLock(1, MILLISECONDS)))
                .isFalse();
        assertThatThrownBy(() -> inOtherThread(() -> registry.fence("nested")))
                .hasCauseInstanceOf(IllegalMonitorStateException.class);
        lock.unlock();
        assertThat(locks("nested")).isEmpty();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void anInterruptEndsAWaitAndLeavesTheQueue() {
        Lock lock = registry.obtain("awaited");
        lock.lock();
        FutureTask<Boolean> wait = new FutureTask<>(() -> lock.tryLock(1, HOURS));
        Thread waiter = new Thread(wait);
        waiter.start();
        StarterTest.await(() -> locks("awaited").get(0).waiting() == 1);

        waiter.interrupt();

        assertThatThrownBy(wait::get).hasCauseInstanceOf(InterruptedException.class);
        StarterTest.await(() -> locks("awaited").get(0).waiting() == 0);
        lock.unlock();
    }

    @Test
    void callsThatDeclareNoInterruptWorkInAnInterruptedThread() {
        Lock lock = registry.obtain("interrupted");
        Thread.currentThread().interrupt();

        lock("interrupted", HOUR, ZERO).unlock();
        lock.lock();
        lock.unlock();

        assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
        assertThat(Thread.interrupted()).isFalse();
        assertThat(locks("interrupted")).isEmpty();
    }

    /** Spring Integration's leader election relies on this to notice that it no longer leads. */
    @Test
    void aLostRegistryLockCannotBeEnteredAgain() {
        Lock lock = registry.obtain("lost");
        lock.lock();
        long fence = registry.fence("lost");
        var sentinel = client.locks().acquire("sentinel");
        endSessionThatHolds("lost");
        StarterTest.await(() -> !sentinel.renewAsync().exceptionally(e -> false).join());

        assertThatThrownBy(lock::tryLock).isInstanceOf(IllegalMonitorStateException.class);
        assertThatThrownBy(lock::unlock).hasMessageContaining("was lost");
        lock.lock();
        assertThat(registry.fence("lost")).isGreaterThan(fence);
        lock.unlock();
    }

    private static ConcordatClient connect() {
        return ConcordatClient.connect(directory.resolve("client.toml"));
    }

    private static ApplicationContextRunner application() {
        return StarterTest.APPLICATION.withPropertyValues("concordat.client.file=" + directory.resolve("client.toml"));
    }

    private static LockConfiguration job(String name, Duration atMost, Duration atLeast) {
        return new LockConfiguration(Instant.now(), name, atMost, atLeast);
    }

    private static SimpleLock lock(String name, Duration atMost, Duration atLeast) {
        return provider.lock(job(name, atMost, atLeast)).orElseThrow();
    }

    private static List<LockView> locks(String name) {
        return client.locks()
                .ask(new LockQuery.Info(Bytes.utf8(name), 0))
                .join()
                .locks();
    }

    private static LockView.Holder holder(String name) {
        return locks(name).get(0).holders().get(0);
    }

    private static Duration lease(String name) {
        return Duration.ofNanos(holder(name).timeToLive());
    }

    private static void endSessionThatHolds(String name) {
        try (ConcordatAdmin admin = ConcordatAdmin.connect(directory.resolve("admin.toml"))) {
            assertThat(admin.endSessions("main", holder(name).owner().session()))
                    .isEqualTo(1);
        }
    }

    private static <T> T inOtherThread(Callable<T> call) throws Exception {
        FutureTask<T> task = new FutureTask<>(call);
        new Thread(task).start();
        return task.get();
    }
}
