package io.concordat.node.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.LeaderTask;
import io.concordat.api.internal.FailedAfterProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class LeaderJobTest {
    private record Claim(LongConsumer began, Runnable ended) {}

    private record Timer(Duration delay, Runnable task) {}

    private final BlockingQueue<Claim> claims = new LinkedBlockingQueue<>();
    private final BlockingQueue<Timer> timers = new LinkedBlockingQueue<>();
    private final AtomicLong nanos = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();

    private LeaderJob start(LeaderTask task) {
        LeaderJob job = new LeaderJob("ledger", task, null, new LeaderJob.Host() {
            @Override
            public AutoCloseable claim(LongConsumer began, Runnable ended) {
                claims.add(new Claim(began, ended));
                return () -> {};
            }

            @Override
            public void countFailure() {
                failures.incrementAndGet();
            }

            @Override
            public long nanoTime() {
                return nanos.get();
            }

            @Override
            public AutoCloseable later(Duration delay, Runnable due) {
                Timer timer = new Timer(delay, due);
                timers.add(timer);
                return () -> timers.remove(timer);
            }
        });
        job.start();
        return job;
    }

    private static void awaitEnd(LeaderJob job) throws InterruptedException {
        assertThat(job.awaitEnd(System.nanoTime() + Duration.ofSeconds(30).toNanos()))
                .isTrue();
    }

    @Test
    void aTaskThatReturnsRunsAgainOnlyInTheNextTenure() throws Exception {
        BlockingQueue<Long> fences = new LinkedBlockingQueue<>();
        LeaderJob job = start(fences::add);
        Claim first = claims.take();
        first.began().accept(7);
        awaitEnd(job);
        assertThat(claims).isEmpty();
        assertThat(timers).isEmpty();

        first.ended().run();
        claims.take().began().accept(9);
        awaitEnd(job);
        assertThat(fences).containsExactly(7L, 9L);
    }

    @Test
    void aTaskThatThrowsRunsAgainAfterPausesThatGrowToABound() throws Exception {
        start(fence -> {
            throw new AssertionError("intended");
        });
        for (long seconds : new long[] {1, 2, 4, 8, 16, 32, 32}) {
            claims.take().began().accept(seconds);
            Timer retry = timers.take();
            assertThat(retry.delay()).hasSeconds(seconds);
            assertThat(claims).isEmpty();
            retry.task().run();
        }
    }

    @Test
    void thePausesBeginAnewAfterALongRunButNotAfterALongPause() throws Exception {
        start(seconds -> {
            nanos.addAndGet(Duration.ofSeconds(seconds).toNanos());
            throw new IllegalStateException("intended");
        });
        List<Long> pauses = new ArrayList<>();
        for (long runSeconds : new long[] {0, 0, 0, 0, 0, 9, 10, 0}) {
            claims.take().began().accept(runSeconds);
            Timer retry = timers.take();
            pauses.add(retry.delay().toSeconds());
            nanos.addAndGet(retry.delay().toNanos());
            retry.task().run();
        }
        assertThat(pauses).containsExactly(1L, 2L, 4L, 8L, 16L, 32L, 1L, 2L);
        assertThat(failures).hasValue(8);
    }

    @Test
    void thePausesBeginAnewAfterProgressAndTheFailureStillCounts() throws Exception {
        start(fence -> {
            Exception cause = new IllegalStateException("intended");
            throw fence == 4 ? new FailedAfterProgress("after some work", cause) : cause;
        });
        long fence = 0;
        for (long seconds : new long[] {1, 2, 4, 1, 2}) {
            claims.take().began().accept(++fence);
            Timer retry = timers.take();
            assertThat(retry.delay()).hasSeconds(seconds);
            retry.task().run();
        }
        assertThat(failures).hasValue(5);
    }

    @Test
    void anExceptionAfterTheTenureIsNoFailure() throws Exception {
        LeaderJob job = start(fence -> new CountDownLatch(1).await());
        Claim first = claims.take();
        first.began().accept(7);
        first.ended().run();
        awaitEnd(job);
        assertThat(failures).hasValue(0);
    }

    @Test
    void aTaskThatSwallowsItsInterruptGetsAnotherAndDoesNotRunTwice() throws Exception {
        Semaphore interrupts = new Semaphore(0);
        start(fence -> {
            for (int i = 0; i < 2; i++) {
                try {
                    new CountDownLatch(1).await();
                } catch (InterruptedException e) {
                    interrupts.release();
                }
            }
        });
        Claim first = claims.take();
        first.began().accept(7);
        first.ended().run();
        interrupts.acquire();
        assertThat(claims).isEmpty();

        timers.take().task().run();
        assertThat(claims.take()).isNotEqualTo(first);
    }

    @Test
    void aTaskThatObeysItsInterruptLeavesNoTimer() throws Exception {
        LeaderJob job = start(fence -> new CountDownLatch(1).await());
        claims.take().began().accept(7);
        job.stop();
        awaitEnd(job);
        assertThat(timers).isEmpty();
    }

    @Test
    void aJobThatIsStoppedInItsPauseLeavesNoTimer() throws Exception {
        LeaderJob job = start(fence -> {
            throw new IllegalStateException("intended");
        });
        claims.take().began().accept(7);
        awaitEnd(job);
        assertThat(timers).hasSize(1);

        job.stop();
        assertThat(timers).isEmpty();
    }

    @Test
    void aTaskMayEndItsOwnJobAndIsNotInterruptedForThat() throws Exception {
        CompletableFuture<LeaderJob> own = new CompletableFuture<>();
        CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
        own.complete(start(fence -> {
            own.get().stop();
            awaitEnd(own.get());
            interrupted.complete(Thread.interrupted());
        }));
        claims.take().began().accept(7);
        assertThat(interrupted.get()).isFalse();
        awaitEnd(own.get());
        assertThat(claims).isEmpty();
    }

    @Test
    void aTenureThatBeginsAfterTheStopStartsNothing() throws Exception {
        BlockingQueue<Long> fences = new LinkedBlockingQueue<>();
        LeaderJob job = start(fences::add);
        job.stop();
        claims.take().began().accept(7);
        awaitEnd(job);
        assertThat(fences).isEmpty();
    }
}
