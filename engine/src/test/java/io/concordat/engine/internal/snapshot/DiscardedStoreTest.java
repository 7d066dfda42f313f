package io.concordat.engine.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A program finds a store by the name of its group, so the store of a removed group may have another owner. */
class DiscardedStoreTest {
    private static final Bytes DATA = Bytes.utf8("data");

    private final MemoryStore store = new MemoryStore();

    private static StoreCheckpoints ofGroup(int group) {
        return new StoreCheckpoints(Bytes.wrap(new byte[16]), group, 1);
    }

    @Test
    void onlyItsOwnerRemovesAStore() throws IOException {
        ofGroup(10).open(store, 0, null);
        store.value = DATA;

        ofGroup(1).discard(store);
        assertThat(store.value).isEqualTo(DATA);
        assertThat(store.removed).isFalse();

        ofGroup(10).discard(store);
        assertThat(store.value).isEqualTo(Bytes.EMPTY);
        assertThat(store.removed).isTrue();
    }

    @Test
    void dataThatNoGroupHasWrittenStays() throws IOException {
        store.value = DATA;
        ofGroup(1).discard(store);
        assertThat(store.removed).isFalse();
    }

    @Test
    void aRemovalThatWasInterruptedAfterTheLastCheckpointIsFinished() throws IOException {
        ofGroup(1).discard(store);
        assertThat(store.removed).isTrue();
    }

    @Test
    void aNewGroupEmptiesOnlyTheStoreOfARemovedGroupOfItsOwnClusterAndMember() throws IOException {
        Bytes cluster = Bytes.wrap(new byte[16]);
        ofGroup(10).open(store, 0, null);
        store.value = DATA;

        for (StoreCheckpoints stranger : List.of(
                new StoreCheckpoints(cluster, 11, 1, group -> group != 10),
                new StoreCheckpoints(cluster, 11, 2, group -> true),
                new StoreCheckpoints(Bytes.utf8("another cluster!"), 11, 1, group -> true))) {
            assertThatThrownBy(() -> stranger.open(store, 0, null)).hasMessageContaining("node 1 in group 10");
            assertThat(store.value).isEqualTo(DATA);
        }

        new StoreCheckpoints(cluster, 11, 1, group -> group == 10).open(store, 0, null);
        assertThat(store.value).isEqualTo(Bytes.EMPTY);
        assertThat(store.checkpoints()).containsExactly(cluster.toHex() + "-11-1-0");
    }

    @Test
    void whatACrashLeavesOfATrialIsNoObstacle() throws IOException {
        ofGroup(StoreCheckpoints.TRIAL).open(store, 0, null);
        store.value = DATA;

        ofGroup(1).open(store, 0, null);

        assertThat(store.value).isEqualTo(Bytes.EMPTY);
    }
}
