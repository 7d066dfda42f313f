package io.concordat.etcd.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.etcd.internal.state.EtcdError;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReadRoundsTest {
    private static final long MILLI = 1_000_000;

    private final List<CompletableFuture<String>> queries = new ArrayList<>();
    private final TreeMap<Long, Runnable> timers = new TreeMap<>();
    private long now;
    private final ReadRounds<String> rounds =
            new ReadRounds<>(this::query, () -> now, (task, nanos) -> timers.put(now + nanos, task));

    private CompletableFuture<String> query() {
        CompletableFuture<String> query = new CompletableFuture<>();
        queries.add(query);
        return query;
    }

    private void loneReads(long millis) {
        for (int i = 0; i < 10; i++) {
            CompletableFuture<String> read = rounds.join();
            now += millis * MILLI;
            queries.remove(0).complete("lone");
            assertThat(read).isCompletedWithValue("lone");
        }
    }

    private CompletableFuture<String> readAfterAMillisecond() {
        now += MILLI;
        return rounds.join();
    }

    @Test
    void aReadDoesNotWaitForAQueryThatOnlyTravels() {
        loneReads(20);
        CompletableFuture<String> refused = rounds.join();
        queries.remove(0).completeExceptionally(EtcdError.TOO_MANY_REQUESTS.exception());
        assertThat(refused).isCompletedExceptionally();

        CompletableFuture<String> first = readAfterAMillisecond();
        CompletableFuture<String> second = readAfterAMillisecond();

        assertThat(queries).hasSize(2);
        queries.get(0).complete("old");
        queries.get(1).complete("new");
        assertThat(first).isCompletedWithValue("old");
        assertThat(second).isCompletedWithValue("new");
    }

    @Test
    void theRestOfABurstLeavesWithoutAFurtherRead() {
        loneReads(20);
        var burst = List.of(rounds.join(), rounds.join(), rounds.join());
        assertThat(queries).hasSize(1);
        assertThat(timers.firstKey()).isLessThan(now + MILLI);

        now = timers.firstKey();
        timers.remove(now).run();

        queries.get(1).complete("new");
        assertThat(burst).map(CompletableFuture::isDone).containsExactly(false, true, true);
        assertThat(timers).isEmpty();
    }

    @Test
    void readsOfABusyNodeShareAQueryThatBeginsAfterThem() {
        loneReads(2);
        loneReads(30);
        CompletableFuture<String> first = readAfterAMillisecond();
        var later = List.of(readAfterAMillisecond(), readAfterAMillisecond());
        assertThat(queries).hasSize(1);

        queries.get(0).complete("old");
        assertThat(first).isCompletedWithValue("old");
        assertThat(later).noneMatch(CompletableFuture::isDone);

        assertThat(queries).hasSize(2);
        queries.get(1).complete("new");
        assertThat(later).allSatisfy(read -> assertThat(read).isCompletedWithValue("new"));
    }

    @Test
    void losingTheLeaderFailsAllReadsAndTheirLateAnswersServeNoOther() {
        loneReads(20);
        var waiting = List.of(readAfterAMillisecond(), readAfterAMillisecond(), rounds.join());

        rounds.abort();
        assertThat(waiting).allMatch(CompletableFuture::isCompletedExceptionally);

        CompletableFuture<String> later = rounds.join();
        queries.get(0).complete("old");
        queries.get(1).complete("old");
        queries.get(2).complete("new");
        assertThat(later).isCompletedWithValue("new");
    }
}
