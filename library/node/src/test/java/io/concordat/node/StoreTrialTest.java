package io.concordat.node;

import static io.concordat.node.Numbers.add;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.StateMachine;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A change that would go wrong on a store is refused while the groups can still continue as they are. */
@Tag("slow")
@NullMarked
class StoreTrialTest {
    private static final List<String> NAMES = List.of("a", "b");

    @TempDir
    Path home;

    private static class Second extends Numbers {
        @Override
        public String version() {
            return "2";
        }
    }

    @Test
    void twoGroupsCannotMoveIntoOneStore() throws Exception {
        try (RocksDbStores stores = new RocksDbStores(home);
                TestCluster cluster = TestCluster.raft(1)
                        .host("a", Numbers::new)
                        .host("b", Numbers::new)
                        .start()) {
            for (String name : NAMES) {
                add(cluster.group(name));
                cluster.deploy(name, List.of(Numbers::new, stores.onDisk("a", Numbers::new)));
            }
            assertThatThrownBy(cluster::upgrade).hasMessageContaining("a and b would use the same durable store");
            assertThat(home).isEmptyDirectory();

            cluster.deploy("b", List.of(Numbers::new, Concordat.onDisk(Numbers::new)));
            cluster.upgrade();
            NAMES.forEach(name -> assertThat(add(cluster.group(name))).isEqualTo(2));
        }
    }

    @Test
    void twoGroupsCannotBeCreatedOnOneStoreOfAnyKind() {
        StoredTally.Store shared = new StoredTally.Store(() -> {});
        try (TestCluster cluster = TestCluster.raft(1)
                .hostType("tenant", name -> new StoredTally(() -> shared))
                .start()) {
            assertThatThrownBy(() -> cluster.createGroups("tenant", NAMES))
                    .hasMessageContaining("a and b would use the same durable store");
            assertThat(shared.saved).isEmpty();
        }
    }

    @Test
    void aVersionOnAnotherStoreIsRefusedAndOnlyThatStoreIsDeleted() throws Exception {
        try (RocksDbStores stores = new RocksDbStores(home);
                TestCluster cluster = TestCluster.raft(1)
                        .host("a", stores.onDisk("a", Numbers::new))
                        .host("b", Numbers::new)
                        .start()) {
            Supplier<StateMachine> first = stores.onDisk("a", Numbers::new);
            add(cluster.group("a"));
            cluster.deploy("b", List.of(Numbers::new, first));
            assertThatThrownBy(cluster::upgrade).hasMessageContaining("the durable store belongs to");
            cluster.deploy("a", List.of(first, stores.onDisk("other", Second::new)));
            assertThatThrownBy(cluster::upgrade).hasMessageContaining("must return the same object");
            assertThat(home.toFile().list()).containsExactly("a");
            assertThat(add(cluster.group("a"))).isEqualTo(2);
        }
    }

    @Test
    void aStoreThatTheProgramHoldsOutlastsARefusedUpgrade() throws Exception {
        try (RocksDbStores stores = new RocksDbStores(home);
                TestCluster cluster =
                        TestCluster.raft(1).host("a", Numbers::new).start()) {
            RocksDbStore held = stores.of("a");
            cluster.deploy("a", List.of(Numbers::new, stores.onDisk("a", () -> new Numbers() {
                @Override
                public void open(KeyedState state) {
                    throw new IllegalStateException("not yet");
                }
            })));
            assertThatThrownBy(cluster::upgrade).hasMessageContaining("not yet");

            cluster.deploy("a", List.of(Numbers::new, stores.onDisk("a", Numbers::new)));
            cluster.upgrade();
            add(cluster.group("a"));
            add(cluster.group("a"));

            try (View view = held.freezeLastBatch()) {
                assertThat(view.count(KeyRange.all())).isPositive();
            }
        }
    }

    @Test
    void aLinkToAStoreStillWorksAfterItsRelease() throws Exception {
        Path volume = Files.createDirectory(home.resolve("volume"));
        Files.createSymbolicLink(home.resolve("a"), volume);
        try (RocksDbStores stores = new RocksDbStores(home)) {
            stores.of("a").removed();
            assertThat(volume).isEmptyDirectory();
            assertThat(stores.of("a").checkpoints()).isEmpty();
        }
    }

    @Test
    void aTrialReadsOneStateWhileCommandsContinue() {
        Supplier<StateMachine> first = Concordat.onDisk(Numbers::new);
        AtomicBoolean tried = new AtomicBoolean();
        List<Object> seen = new CopyOnWriteArrayList<>();
        try (TestCluster cluster = TestCluster.raft(1).host("a", first).start()) {
            add(cluster.group("a"));
            cluster.deploy("a", List.of(first, Concordat.onDisk(() -> new Second() {
                @Override
                public void open(KeyedState state) {
                    super.open(state);
                    if (!tried.getAndSet(true)) {
                        add(cluster.group("a"));
                        try (View view = state.freeze()) {
                            seen.add(view.count(KeyRange.all()));
                        }
                        seen.add(state.count(KeyRange.all()));
                        seen.add(state.get(Bytes.utf8("2")) != null);
                    }
                }
            })));
            cluster.upgrade();
            assertThat(seen).containsExactly(1L, 1L, false);
            assertThat(add(cluster.group("a"))).isEqualTo(3);
        }
    }
}
