package io.concordat.runtime.internal;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CallFutureTest {
    private final CallFuture<String> call = new CallFuture<>();
    private final CompletableFuture<String> decoded = CallFuture.map(
            call, reply -> reply + " on " + Thread.currentThread().getName());

    @Test
    void theWaitingThreadDecodesItsOwnReply() throws Exception {
        FutureTask<String> caller = waiting(() -> decoded.get(1, MINUTES));

        assertThat(handOver()).isTrue();
        assertThat(caller.get()).isEqualTo("reply on caller");
    }

    @Test
    void aThreadThatHasStoppedWaitingGetsNoTask() {
        assertThatThrownBy(() -> decoded.get(1, MILLISECONDS)).isInstanceOf(TimeoutException.class);

        assertThat(handOver()).isFalse();
        assertThat(call).isNotDone();
    }

    @Test
    void aWaitingThreadIsNotGivenTheCallbacksOfOthers() throws Exception {
        FutureTask<String> caller = waiting(decoded::get);
        CompletableFuture<Integer> callback = decoded.thenApply(String::length);

        assertThat(handOver()).isFalse();
        call.complete("reply");
        assertThat(caller.get()).hasSize(callback.get());
    }

    @Test
    void aWaitingThreadIsNotGivenTheCallbacksOfACombinedFuture() throws Exception {
        FutureTask<String> caller = waiting(decoded::get);
        CompletableFuture<Integer> callback =
                CompletableFuture.completedFuture("").thenCombine(decoded, (empty, reply) -> reply.length());
        assertThat(handOver()).isFalse();
        call.complete("reply");
        assertThat(caller.get()).hasSize(callback.get());
    }

    @Test
    void aCancellationEndsTheWaitAndTheCall() {
        FutureTask<String> caller = waiting(decoded::join);

        decoded.cancel(false);

        assertThatThrownBy(caller::get).hasCauseInstanceOf(CancellationException.class);
        assertThat(call).isCancelled();
    }

    @Test
    void aWorkerOfAForkJoinPoolGetsNoTask() throws Exception {
        ForkJoinPool pool = new ForkJoinPool(1);
        try {
            CompletableFuture<Thread> worker = new CompletableFuture<>();
            pool.execute(() -> {
                worker.complete(Thread.currentThread());
                decoded.join();
            });
            awaitParking(worker.get());

            assertThat(handOver()).isFalse();
        } finally {
            call.complete("reply");
            pool.shutdown();
        }
    }

    @Test
    void anAsynchronousCompletionEndsTheWait() throws Exception {
        FutureTask<String> caller = waiting(decoded::join);

        assertThat(decoded.completeAsync(() -> "fallback")).isSameAs(decoded);

        assertThat(caller.get()).isEqualTo("fallback");
    }

    @Test
    void anObtrudedValueEndsTheWait() throws Exception {
        FutureTask<String> caller = waiting(decoded::join);

        decoded.obtrudeValue("fallback");

        assertThat(caller.get()).isEqualTo("fallback");
    }

    private boolean handOver() {
        return CallFuture.handToWaiter(call, () -> call.complete("reply"));
    }

    private static FutureTask<String> waiting(Callable<String> wait) {
        FutureTask<String> task = new FutureTask<>(wait);
        Thread thread = new Thread(task, "caller");
        thread.start();
        awaitParking(thread);
        return task;
    }

    private static void awaitParking(Thread thread) {
        while (LockSupport.getBlocker(thread) == null && thread.isAlive()) {
            Thread.onSpinWait();
        }
    }
}
