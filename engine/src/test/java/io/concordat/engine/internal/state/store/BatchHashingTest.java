package io.concordat.engine.internal.state.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.store.BatchHashing.Change;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BatchHashingTest {
    private static final List<Change> CHANGES = IntStream.range(0, 1_001)
            .mapToObj(i -> new Change(
                    Bytes.utf8("key " + i),
                    i % 3 == 0 ? null : Bytes.utf8("old"),
                    i % 3 == 1 ? null : Bytes.utf8("new " + i)))
            .toList();

    @Test
    void aHelperMayDoEverything() {
        assertTotals(BatchHashing.begin(CHANGES, Runnable::run));
    }

    @Test
    void helpersMayNeverBegin() {
        List<Runnable> queued = new ArrayList<>();

        assertTotals(BatchHashing.begin(CHANGES, queued::add));

        assertThat(queued).isNotEmpty();
    }

    @Test
    void aHelperThatStallsWithinASliceHoldsUpNothing() {
        CompletableFuture<Void> stalled = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<>();
        List<Change> stalling = new AbstractList<>() {
            @Override
            public Change get(int index) {
                if (index == 100 && stalled.complete(null)) {
                    released.join();
                }
                return CHANGES.get(index);
            }

            @Override
            public int size() {
                return CHANGES.size();
            }
        };
        BatchHashing hashing = BatchHashing.begin(stalling, task -> new Thread(task).start());
        stalled.join();
        try {
            assertTotals(hashing);
        } finally {
            released.complete(null);
        }
    }

    private static void assertTotals(BatchHashing hashing) {
        StoreTotals expected = new StoreTotals();
        CHANGES.forEach(change -> expected.change(change.key(), change.before(), change.after()));
        StoreTotals totals = new StoreTotals();

        hashing.finish(totals);

        assertThat(totals.encode()).isEqualTo(expected.encode());
    }
}
