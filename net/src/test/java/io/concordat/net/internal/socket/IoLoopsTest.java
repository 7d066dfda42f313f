package io.concordat.net.internal.socket;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class IoLoopsTest {
    @Test
    void aTaskForAllThreadsWaitsForTheBusyOne() throws Exception {
        CompletableFuture<Void> free = new CompletableFuture<>();
        CompletableFuture<Void> ran = new CompletableFuture<>();
        try (IoLoops loops = new IoLoops("io-test", 2)) {
            loops.next().execute(free::join);
            loops.afterAll(() -> ran.complete(null));
            loops.next().submit(() -> {}).get(30, TimeUnit.SECONDS);
            boolean early = ran.isDone();
            free.complete(null);

            assertThat(early).isFalse();
            ran.get(30, TimeUnit.SECONDS);
        }
    }

    @Test
    void aTaskForAllThreadsIsDroppedOnceTheyHaveEnded() {
        CompletableFuture<Void> ran = new CompletableFuture<>();
        IoLoops loops = new IoLoops("io-test", 2);
        loops.close();

        loops.afterAll(() -> ran.complete(null));

        assertThat(ran).isNotDone();
    }
}
