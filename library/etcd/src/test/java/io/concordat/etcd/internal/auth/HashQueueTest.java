package io.concordat.etcd.internal.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A flood of logins, on a clock that the hashes and pauses advance. */
class HashQueueTest {
    private static final long HASH_NANOS = 100_000_000;

    private final Deque<Runnable> due = new ArrayDeque<>();
    private long now;
    private long hashing;
    private final HashQueue queue = new HashQueue(
            (task, pause) -> due.add(() -> {
                now += pause;
                task.run();
            }),
            () -> now);

    /** Completes with the time of its answer. */
    private CompletableFuture<Long> logIn(String user) {
        return queue.submit(user, () -> {
            hashing += HASH_NANOS;
            now += HASH_NANOS;
            return now;
        });
    }

    @Test
    void aFloodTakesHalfACoreForSomeSecondsAndLetsOtherUsersIn() {
        List<CompletableFuture<Long>> flood =
                IntStream.range(0, 10_000).mapToObj(i -> logIn("root")).toList();
        CompletableFuture<Long> other = logIn("shop");
        assertThat(flood.stream().filter(each -> !each.isDone())).hasSize(256);
        while (!due.isEmpty()) {
            assertThat(due).hasSize(1);
            due.remove().run();
        }
        assertThat(other).isCompletedWithValue(3 * HASH_NANOS);
        assertThat(flood).allMatch(CompletableFuture::isDone);
        assertThat(hashing).isEqualTo(now / 2).isLessThan(6_000_000_000L);
    }
}
