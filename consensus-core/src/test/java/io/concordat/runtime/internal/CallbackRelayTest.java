package io.concordat.runtime.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class CallbackRelayTest {
    private final Queue<Runnable> threads = new ArrayDeque<>();
    private final CallbackRelay relay = new CallbackRelay(threads::add);
    private final List<Integer> ran = new ArrayList<>();

    @Test
    void manyCallbacksWakeTwoThreads() {
        for (int i = 0; i < 64; i++) {
            int number = i;
            relay.execute(() -> ran.add(number));
        }
        assertThat(threads).hasSize(1);

        threads.remove().run();

        assertThat(ran).hasSize(64).isSorted();
        assertThat(threads).hasSize(1);
    }

    @Test
    void whileACallbackBlocksAnotherThreadRunsEarlierAndLaterOnes() {
        relay.execute(() -> {
            threads.remove().run();
            relay.execute(() -> ran.add(3));
            threads.remove().run();
            ran.add(1);
        });
        relay.execute(() -> ran.add(2));

        threads.remove().run();

        assertThat(ran).containsExactly(2, 3, 1);
    }

    @Test
    void aCallbackThatThrowsLeavesNoneBehind() {
        relay.execute(() -> {
            throw new IllegalStateException("a bug");
        });
        relay.execute(() -> ran.add(2));

        assertThatThrownBy(threads.remove()::run).hasMessage("a bug");
        threads.remove().run();

        assertThat(ran).containsExactly(2);
    }
}
