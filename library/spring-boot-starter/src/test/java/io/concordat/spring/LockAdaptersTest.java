package io.concordat.spring;

import static java.time.Duration.ZERO;
import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.api.OutcomeException;
import io.concordat.bytes.Bytes;
import io.concordat.net.internal.keys.SecretFile;
import io.concordat.node.ClusterInit;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import io.concordat.services.lock.Election;
import io.concordat.services.lock.LockMessages.LockQuery;
import io.concordat.services.lock.LockMessages.LockView;
import io.concordat.spring.internal.locks.DistributedLocks;
import io.concordat.spring.internal.locks.LockWithTtl;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import net.javacrumbs.shedlock.support.KeepAliveLockProvider;
import net.javacrumbs.shedlock.support.LockException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.integration.support.locks.DefaultLockRegistry;
import org.springframework.integration.support.locks.ExpirableLockRegistry;
import org.springframework.integration.support.locks.LockRegistry;
import org.springframework.integration.support.locks.RenewableLockRegistry;

/** The adapters keep the contracts of ShedLock and of {@link Lock}. The tests share a node and use different names. */
@Timeout(90)
@SuppressWarnings("LockNotBeforeTry") // Unlocking is what the tests check.
@Tag("slow")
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

    @EnableSchedulerLock(defaultLockAtMostFor = "2h")
    static class Reports {
        @SchedulerLock(name = "annotated", lockAtLeastFor = "1h")
        public void order(Runnable report) {
            report.run();
        }
    }

    @Test
    void anAnnotatedJobRunsInOneInstanceAndHasItsFence() {
        List<Long> fences = new ArrayList<>();
        for (int instance = 1; instance <= 2; instance++) {
            application().withUserConfiguration(Reports.class).run(context -> {
                ConcordatLockProvider locks = context.getBean(ConcordatLockProvider.class);
                context.getBean(Reports.class).order(() -> fences.add(locks.fence("annotated")));
            });
        }
        assertThat(fences).containsExactly(holder("annotated").fence());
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

    @SuppressWarnings("UnnecessaryMethodReference") // A wrapper is another object.
    static class WrapsTheClass {
        @Bean
        LockProvider wrapper(ConcordatLockProvider plain) {
            return plain::lock;
        }

        @Bean
        LockRegistry registryWrapper(ConcordatLockRegistry plain) {
            return plain::obtain;
        }
    }

    @SuppressWarnings("UnnecessaryMethodReference") // A wrapper is another object.
    static class WrapsTheInterface {
        @Bean
        ScheduledExecutorService timers() {
            return Executors.newSingleThreadScheduledExecutor();
        }

        @Bean
        @Primary
        LockProvider wrapper(ExtensibleLockProvider plain, ScheduledExecutorService timers) {
            return new KeepAliveLockProvider(plain, timers);
        }

        @Bean
        LockRegistry registryWrapper(LockRegistry plain) {
            return plain::obtain;
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {WrapsTheClass.class, WrapsTheInterface.class})
    void aBeanThatWrapsAnAdapterGetsItAndIsInjectedInItsPlace(Class<?> beans) {
        application().withUserConfiguration(beans).run(context -> {
            assertThat(context).hasSingleBean(ConcordatLockProvider.class).hasSingleBean(ConcordatLockRegistry.class);
            assertThat(context.getBean(LockProvider.class)).isSameAs(context.getBean("wrapper"));
            assertThat(context.getBean(LockRegistry.class)).isSameAs(context.getBean("registryWrapper"));
        });
    }

    @Test
    void aBeanThatWrapsAnotherProviderNeedsNoAdapter() {
        application()
                .withUserConfiguration(WrapsTheInterface.class)
                .withBean(ExtensibleLockProvider.class, () -> configuration -> Optional.empty())
                .run(context -> assertThat(context).doesNotHaveBean(ConcordatLockProvider.class));
    }

    @Test
    void theRegistryCanHaveNamesOfItsOwn() {
        application()
                .withPropertyValues("concordat.locks.registry-prefix=flows/")
                .run(context -> {
                    assertThat(context.getBean(LockProvider.class).lock(job("report", HOUR, ZERO)))
                            .isPresent();
                    assertThat(context.getBean(ExpirableLockRegistry.class)
                                    .obtain("report")
                                    .tryLock())
                            .isTrue();
                    context.getBean(RenewableLockRegistry.class).renewLock("report");
                    assertThat(locks("flows/report")).hasSize(1);
                });
    }

    /** Has the methods of the interface in Spring Integration 7. */
    interface DistributedLock extends Lock {
        void lock(Duration ttl);

        boolean tryLock(Duration waitTime, Duration ttl) throws InterruptedException;
    }

    @Test
    void aLockWithATimeToLiveIsLostAfterIt() throws Exception {
        DistributedLock lock = DistributedLocks.as(DistributedLock.class, (LockWithTtl) registry.obtain("ttl"));
        assertThatThrownBy(() -> lock.lock(ZERO)).hasMessageContaining("must be positive");
        lock.lock(Duration.ofMillis(1));
        StarterTest.await(() -> locks("ttl").isEmpty());
        assertThatThrownBy(() -> registry.renewLock("ttl")).hasMessageContaining("was lost");
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);

        assertThat(lock.tryLock(HOUR, HOUR)).isTrue();
        registry.renewLock("ttl", Duration.ofMillis(1));
        StarterTest.await(() -> locks("ttl").isEmpty());
        assertThatThrownBy(lock::unlock).hasMessageContaining("was lost");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTimedTryLockBacksOutOfACycle(boolean ofRegistry) throws Exception {
        Function<String, Lock> named = ofRegistry ? registry::obtain : client.locks()::asLock;
        Lock mine = named.apply("mine");
        Lock theirs = named.apply("theirs");
        mine.lock();
        FutureTask<Boolean> other = new FutureTask<>(() -> {
            theirs.lock();
            mine.lock();
            mine.unlock();
            theirs.unlock();
            return true;
        });
        new Thread(other).start();
        StarterTest.await(() -> locks("mine").get(0).waiting() == 1);

        assertThat(theirs.tryLock(1, HOURS)).isFalse();
        assertThatThrownBy(theirs::lock).hasMessageStartingWith("DEADLOCK");
        mine.unlock();
        assertThat(other.get()).isTrue();
    }

    /** The new jobs measure the outage: it lasts until their ordinary timeout has passed. */
    @Test
    void anExtensionOutlastsAnOutageInWhichNewJobsFailSideBySide() throws Exception {
        SimpleLock running = lock("outage", HOUR, ZERO);
        LockProvider withoutSession = new ConcordatLockProvider(client, "");
        ExecutorService threads = Executors.newCachedThreadPool();
        node.close();
        Future<Optional<SimpleLock>> extension = threads.submit(() -> running.extend(Duration.ofHours(2), ZERO));
        try {
            // One after the other, these would take longer than the test may.
            Callable<Optional<SimpleLock>> newJob = () -> withoutSession.lock(job("new", HOUR, ZERO));
            assertThat(threads.invokeAll(Collections.nCopies(30, newJob)))
                    .allSatisfy(each -> assertThatThrownBy(each::get).hasCauseInstanceOf(LockException.class));
        } finally {
            threads.shutdown();
            node = Concordat.node(directory.resolve("node-1")).start();
        }
        assertThat(extension.get()).isPresent();
        assertThat(lease("outage")).isEqualTo(Duration.ofHours(2));
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aWithdrawnRightIsReportedAndNotWaitedOut(CapturedOutput log) throws Exception {
        try (ConcordatAdmin admin = ConcordatAdmin.connect(directory.resolve("admin.toml"))) {
            Path file = directory.resolve("restricted.toml");
            SecretFile.create(file, admin.addUnrestrictedClient("restricted"));
            try (ConcordatClient restricted = ConcordatClient.connect(file)) {
                SimpleLock running = new ConcordatLockProvider(restricted, "")
                        .lock(job("withdrawn", HOUR, ZERO))
                        .orElseThrow();
                admin.setRights("restricted", List.of());

                assertThatThrownBy(() -> running.extend(HOUR, ZERO)).isInstanceOf(LockException.class);
                assertThat(log).contains("Cannot extend the lock withdrawn: WRONG_IDENTITY");
                assertThatThrownBy(() -> restricted.limiter("").decide("a", 1, HOUR))
                        .isInstanceOf(OutcomeException.class)
                        .hasMessageStartingWith("WRONG_IDENTITY");
                Election unused = Election.join(restricted.locks(), "cron", leadership -> {});
                StarterTest.await(() -> log.getAll().contains("refuses this candidate (WRONG_IDENTITY"));
            }
        }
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
