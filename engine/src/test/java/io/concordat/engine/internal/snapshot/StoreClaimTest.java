package io.concordat.engine.internal.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.DurableStore;
import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A store has at most one owner. */
@NullMarked
class StoreClaimTest {
    private final MemoryStore store = new MemoryStore();

    private static StoreCheckpoints ofGroup(int group) {
        return new StoreCheckpoints(Bytes.wrap(new byte[16]), group, 1);
    }

    @Test
    void aGroupThatComesBetweenTheCheckAndTheMarkOfAnotherIsRefused() throws IOException {
        FutureTask<?> second = new FutureTask<>(() -> ofGroup(2).claim(() -> store));
        Thread rival = new Thread(second);
        DurableStore wrapper = (DurableStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DurableStore.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("save")) {
                        rival.start();
                        while (rival.isAlive() && rival.getState() != Thread.State.BLOCKED) {
                            rival.join(1);
                        }
                    }
                    return method.invoke(store, arguments);
                });
        ofGroup(1).claim(() -> wrapper);
        assertThatThrownBy(second::get).hasMessageContaining("belongs to node 1 in group 1");
        assertThat(store.checkpoints()).hasSize(1);
    }

    @Test
    void aTrialDoesNotReleaseAStoreThatItsGroupHasClaimedSince() throws IOException {
        StoreCheckpoints group = ofGroup(1);
        group.claim(() -> store);
        group.releaseUnclaimed(() -> store);
        assertThat(store.removed).isFalse();
        assertThat(store.checkpoints()).hasSize(1);
    }
}
