package io.concordat.client;

import static io.concordat.client.ClientFixture.submit;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.runtime.internal.CallFuture;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Threads that wait in {@code get} for results of one frame. The test's own thread is the loop and runs callbacks. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WaitingCallersTest {
    private static final Duration A_MESSAGE = Duration.ofNanos(FakeNodes.LATENCY);

    private final ClientFixture world = new ClientFixture();
    private final ClientSession session = world.openSession();

    @Test
    void eachThreadDecodesItsOwnReply() throws Exception {
        FutureTask<String> a = caller("a", () -> Thread.currentThread().getName());
        FutureTask<String> b = caller("b", () -> Thread.currentThread().getName());
        answer();

        assertThat(List.of(a.get(), b.get())).containsExactly("a", "b");
    }

    @Test
    void theNextCommandsLeaveTogetherWhenTheLastThreadHasItsReply() throws Exception {
        CompletableFuture<String> decoded = new CompletableFuture<>();
        FutureTask<String> quick = caller("quick", () -> "");
        FutureTask<String> slow = caller("slow", decoded::join);
        answer();
        quick.get();
        for (String command : List.of("a", "b", "c")) {
            CompletableFuture<Outcome> unused = submit(session, command);
            world.runtime.run(A_MESSAGE);
        }
        decoded.complete("");
        slow.get();
        world.runtime.run(A_MESSAGE);

        assertThat(world.nodes.arrived).extracting(FakeNodes.Arrived::commands).containsExactly(List.of("a", "b", "c"));
    }

    @Test
    void aThreadThatBlocksHoldsUpNoOtherResultAndCommandsForOneTick() throws Exception {
        CompletableFuture<String> decoded = new CompletableFuture<>();
        FutureTask<String> blocked = caller("blocked", decoded::join);
        FutureTask<String> other = caller("other", () -> "done");
        answer();
        assertThat(other.get()).isEqualTo("done");

        CompletableFuture<Outcome> unused = submit(session, "next");
        world.runtime.run(Duration.ofMillis(2).plus(A_MESSAGE));
        assertThat(world.nodes.next().commands()).containsExactly("next");
        decoded.complete("late");
        assertThat(blocked.get()).isEqualTo("late");
    }

    @Test
    void aThreadThatWaitsForTheLastResultOfAFrameFindsTheEarlierOnes() throws Exception {
        CompletableFuture<Outcome> earlier = submit(session, "earlier");
        Thread callbacks = Thread.currentThread();
        FutureTask<Boolean> last = caller("last", () -> earlier.isDone() && callbacks.equals(Thread.currentThread()));
        answer();

        assertThat(last.get()).isTrue();
    }

    @Test
    void aThreadThatWaitsForALaterFrameFindsTheResultsOfAnEarlierOne() throws Exception {
        CompletableFuture<Outcome> earlier = submit(session, "earlier");
        world.settle();
        Thread callbacks = Thread.currentThread();
        FutureTask<Boolean> last = caller("last", () -> earlier.isDone() && callbacks.equals(Thread.currentThread()));
        world.settle();
        world.nodes.execute(world.nodes.next());
        world.nodes.execute(world.nodes.next());
        world.runtime.run(A_MESSAGE);

        assertThat(last.get()).isTrue();
    }

    @Test
    void aClosedClientRefusesACommandWithoutATimerWhileAThreadBlocks() throws Exception {
        CompletableFuture<String> decoded = new CompletableFuture<>();
        FutureTask<String> blocked = caller("blocked", decoded::join);
        FutureTask<String> other = caller("other", () -> "");
        answer();
        other.get();
        world.client.close();
        world.runtime.run(Duration.ZERO);

        CompletableFuture<Outcome> late = submit(session, "late");
        world.runtime.run(Duration.ZERO);
        ClientFixture.assertRefused(late, "NO_QUORUM");
        decoded.complete("");
        blocked.get();
    }

    private void answer() {
        world.settle();
        world.nodes.execute(world.nodes.next());
        world.runtime.run(A_MESSAGE);
    }

    private <T> FutureTask<T> caller(String name, Supplier<T> decoder) {
        FutureTask<T> result = new FutureTask<>(CallFuture.map(submit(session, name), reply -> decoder.get())::get);
        Thread thread = new Thread(result, name);
        thread.setDaemon(true);
        thread.start();
        while (LockSupport.getBlocker(thread) == null) {
            Thread.onSpinWait();
        }
        return result;
    }
}
