package io.concordat.engine.internal.state.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StorePurgeTest {
    @Test
    void requestsShareAPurgeOnlyIfItBeganAfterTheirIndex() {
        List<CompletableFuture<Boolean>> begun = new ArrayList<>();
        StorePurge purge = new StorePurge(reserve -> {
            begun.add(new CompletableFuture<>());
            return begun.get(begun.size() - 1);
        });
        assertThat(List.of(purge.reach(5, 7, 0), purge.reach(7, 9, 0), purge.reach(8, 9, 0)))
                .containsOnly(false);
        assertThat(begun).hasSize(1);

        begun.get(0).complete(true);
        assertThat(purge.reach(7, 9, 0)).isTrue();
        assertThat(purge.reach(8, 9, 0)).isFalse();

        begun.get(1).complete(true);
        assertThat(purge.reach(8, 10, 0)).isTrue();
        assertThat(begun).hasSize(2);
    }
}
