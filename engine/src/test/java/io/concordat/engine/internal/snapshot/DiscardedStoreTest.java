package io.concordat.engine.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import java.io.IOException;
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
}
