package io.concordat.engine.internal.execution;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.engine.internal.state.store.StoreState;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.concurrent.locks.StampedLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which threads see the write of a running command when they freeze its store. */
class HelperThreadsTest {
    private static final Bytes KEY = Bytes.utf8("key");

    private final ExecutorService pool = Executors.newCachedThreadPool();
    private final MachineCalls calls = new MachineCalls("test");
    private final FaultyKeyedStore store = new FaultyKeyedStore();
    private final StoreState state = StoreState.of(store);
    private final CompletableFuture<Boolean> seen = new CompletableFuture<>();

    HelperThreadsTest() {
        state.checkWritesWith(() -> calls.checkWrite("written"));
        state.detectCallsWith(() -> calls.isInCall(false));
        state.detectHelpersWith(() -> HelperThreads.includeCurrent(calls, state.position() > 0, Revisions.NEWEST));
        calls.watch(state);
    }

    @AfterEach
    void stop() {
        pool.shutdownNow();
    }

    private <T> T afterAWrite(Callable<T> restOfCommand) {
        return calls.writing("apply", () -> {
            state.put(KEY, KEY);
            return restOfCommand.call();
        });
    }

    private boolean seesWrite() {
        try (View view = state.freeze()) {
            return view.get(KEY) != null;
        }
    }

    private void look() {
        seen.complete(seesWrite());
    }

    private static Thread started(Runnable work) {
        Thread thread = new Thread(work);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private static void spinUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            Thread.onSpinWait();
        }
    }

    private boolean hasReachedFreeze(Thread thread) {
        return seen.isDone() || LockSupport.getBlocker(thread) instanceof MachineCalls.Call;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"future", "timed future", "timed fork-join task", "thread", "timed thread", "latch", "queue"})
    void aHelperIsRecognizedByTheWaitOfItsCommand(String awaited) {
        Thread command = Thread.currentThread();
        CountDownLatch latch = new CountDownLatch(1);
        BlockingQueue<Boolean> queue = new LinkedBlockingQueue<>();
        ForkJoinTask<?> task = ForkJoinTask.adapt(() -> {});
        afterAWrite(() -> {
            Thread helper = started(() -> {
                spinUntil(() -> pool.isShutdown() || CallActivity.of(command) != CallActivity.PROCEEDS);
                look();
                latch.countDown();
                queue.add(true);
                task.quietlyComplete();
            });
            switch (awaited) {
                case "future" -> seen.join();
                case "timed future" -> seen.get(1, MINUTES);
                case "timed fork-join task" -> task.get(1, MINUTES);
                case "thread" -> helper.join();
                case "timed thread" -> helper.join(60_000);
                case "latch" -> latch.await();
                default -> queue.take();
            }
            return true;
        });
        assertThat(seen).isCompletedWithValue(true);
    }

    @Test
    void aHelperSeesWhatItsCommandWritesBeforeItBeginsToWait() {
        assertThat(calls.<Boolean>writing("apply", () -> {
                    Thread helper = started(this::look);
                    spinUntil(() -> hasReachedFreeze(helper));
                    state.put(KEY, KEY);
                    return seen.join();
                }))
                .isTrue();
    }

    @Test
    void aHelperSeesTheWriteOfACommandThatPollsForIt() {
        afterAWrite(() -> {
            pool.execute(this::look);
            while (!seen.isDone()) {
                LockSupport.parkNanos(1_000_000);
            }
            return true;
        });
        assertThat(seen).isCompletedWithValue(true);
    }

    @Test
    void allTasksOfAParallelStreamSeeTheWriteWhenMembersShareThePool() throws Exception {
        Callable<Boolean> member = () -> {
            HelperThreadsTest own = new HelperThreadsTest();
            return IntStream.range(0, 20)
                    .allMatch(command -> own.afterAWrite(
                            () -> IntStream.range(0, 64).parallel().allMatch(task -> own.seesWrite())));
        };
        for (Future<Boolean> result : pool.invokeAll(List.of(member, member, member))) {
            assertThat(result.get()).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 20_000_000})
    void aReaderMissesTheWriteOfACommandThatComputesOrSleeps(long sleepNanos) {
        afterAWrite(() -> {
            Thread reader = started(this::look);
            spinUntil(() -> hasReachedFreeze(reader));
            LockSupport.parkNanos(sleepNanos);
            return true;
        });
        assertThat(seen.join()).isFalse();
    }

    @Test
    void aPlainThreadMissesTheWriteOfACommandThatWaitsForAnExecutor() {
        Thread command = Thread.currentThread();
        Thread reader = new Thread(this::look);
        afterAWrite(() -> pool.submit(() -> {
                    spinUntil(() -> command.getState() == Thread.State.WAITING);
                    reader.start();
                    spinUntil(() -> hasReachedFreeze(reader));
                    return true;
                })
                .get());
        assertThat(seen.join()).isFalse();
    }

    @Test
    void aCommandThatWorksInAParallelStreamCountsAsWaiting() {
        assertThat(afterAWrite(() -> IntStream.of(1)
                        .parallel()
                        .mapToObj(task -> CallActivity.of(Thread.currentThread()))
                        .toList()))
                .containsExactly(CallActivity.AWAITS_TASK);
    }

    private static Consumer<Runnable> holding(Lock lock) {
        return work -> {
            lock.lock();
            try {
                work.run();
            } finally {
                lock.unlock();
            }
        };
    }

    private synchronized void inMonitor(Runnable work) {
        work.run();
    }

    @ParameterizedTest
    @CsvSource({
        "monitor, reader, false",
        "lock, reader, false",
        "read-write, reader, false",
        "stamped, reader, false",
        "monitor, pool, true",
        "lock, child, true"
    })
    void theHolderOfALockThatTheCommandWaitsForIsAHelperOnlyIfItRunsATask(String kind, String holder, boolean sees) {
        ReadWriteLock shared =
                kind.equals("stamped") ? new StampedLock().asReadWriteLock() : new ReentrantReadWriteLock();
        Consumer<Runnable> exclusive = kind.equals("monitor") ? this::inMonitor : holding(new ReentrantLock());
        boolean isExclusive = kind.equals("monitor") || kind.equals("lock");
        Consumer<Runnable> reading = isExclusive ? exclusive : holding(shared.readLock());
        Consumer<Runnable> writing = isExclusive ? exclusive : holding(shared.writeLock());
        CountDownLatch held = new CountDownLatch(1);
        Runnable work = () -> reading.accept(() -> {
            held.countDown();
            look();
        });
        Thread reader = new Thread(work);
        CompletableFuture.runAsync(() -> {}, pool).join();
        afterAWrite(() -> {
            switch (holder) {
                case "reader" -> reader.start();
                case "pool" -> pool.execute(work);
                default -> started(work);
            }
            spinUntil(() -> held.getCount() == 0);
            writing.accept(() -> {});
            return true;
        });
        assertThat(seen).isCompletedWithValue(sees);
    }

    static List<Executor> kindsOfThreads() throws ReflectiveOperationException {
        Executor platform = HelperThreadsTest::started;
        if (Runtime.version().feature() < 21) {
            return List.of(platform);
        }
        Object virtual =
                Executors.class.getMethod("newVirtualThreadPerTaskExecutor").invoke(null);
        return List.of(platform, (Executor) virtual);
    }

    @ParameterizedTest
    @MethodSource("kindsOfThreads")
    void onlyTheHolderOfAMonitorStopsWaitingForTheCommandThatItBlocks(Executor threads) {
        Thread command = new Thread(() -> inMonitor(() -> {}));
        Supplier<CallActivity> look = () -> CallActivity.of(command);
        Runnable holder = () -> {
            command.start();
            spinUntil(() -> command.getState() == Thread.State.BLOCKED);
            assertThat(look.get()).isIn(CallActivity.AWAITS_OUR_LOCK, CallActivity.AWAITS_SIGNAL);
            assertThat(CompletableFuture.supplyAsync(look, threads).join()).isEqualTo(CallActivity.PROCEEDS);
        };
        CompletableFuture.runAsync(() -> inMonitor(holder), threads).join();
    }

    @Test
    void theLastBatchLacksTheWritesOfAWaitingCommandAndOfItsHelpers() {
        Callable<Boolean> helper = () -> {
            state.put(Bytes.EMPTY, KEY);
            try (View present = state.freeze();
                    View last = store.freezeLastBatch()) {
                return present.get(KEY) != null && last.get(KEY) == null && last.get(Bytes.EMPTY) == null;
            }
        };
        assertThat(afterAWrite(() -> pool.submit(helper).get())).isTrue();
        state.commit();
        try (View last = store.freezeLastBatch()) {
            assertThat(last.get(KEY)).isEqualTo(KEY);
        }
    }
}
