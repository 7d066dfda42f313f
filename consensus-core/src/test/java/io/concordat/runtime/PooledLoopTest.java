package io.concordat.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.runtime.HostRuntime.Loop;
import io.concordat.runtime.internal.ThreadRuntime;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Loops that borrow their threads keep the contract of loops. */
class PooledLoopTest {
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();

    @Test
    void tasksRunInOrderAlsoAfterOneHasFailedAndBeforeTheRuntimeCloses() {
        List<Integer> order = new ArrayList<>();
        try (ThreadRuntime runtime = new ThreadRuntime("test", failures::add)) {
            Loop loop = runtime.newPooledLoop("a");
            loop.execute(() -> {
                throw new IllegalStateException("planted");
            });
            IntStream.range(0, 10_000).forEach(i -> loop.execute(() -> order.add(i)));
        }
        assertThat(order).isEqualTo(IntStream.range(0, 10_000).boxed().toList());
        assertThat(failures).hasSize(1);
    }

    @Test
    void aBlockedLoopHoldsUpNoTimerOfAnotherAndItsOwnCanStillBeCancelled() {
        CompletableFuture<Void> released = new CompletableFuture<>();
        List<String> ran = new CopyOnWriteArrayList<>();
        try (ThreadRuntime runtime = new ThreadRuntime("test", failures::add)) {
            Loop blocked = runtime.newPooledLoop("a");
            blocked.execute(released::join);
            Loop.Timer queued = blocked.schedule(0, () -> ran.add("cancelled"));
            runtime.newPooledLoop("b").schedule(1_000_000, () -> {
                queued.cancel();
                ran.add("other");
                released.complete(null);
            });
            released.join();
        }
        assertThat(ran).containsExactly("other");
    }
}
