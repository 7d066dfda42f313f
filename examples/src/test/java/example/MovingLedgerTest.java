package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import example.MovingLedger.Add;
import example.MovingLedger.Balance;
import example.MovingLedger.Move;
import example.MovingLedger.Request;
import io.concordat.api.Command;
import io.concordat.api.DurableStore;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.KeyedStore;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.api.TypedGroup;
import io.concordat.api.TypedStateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.node.RocksDbStore;
import io.concordat.node.RocksDbStores;
import io.concordat.node.TestCluster;
import io.concordat.records.RecordCodec;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

@Tag("slow")
class MovingLedgerTest {
    private final Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();

    @TempDir
    Path home;

    /** Begins with 2,500 accounts, each with its number as its balance. */
    private static class FirstVersion extends TypedStateMachine<Request, Long> {
        FirstVersion() {
            super(RecordCodec.pair(Request.class, Long.class));
        }

        @Override
        public void open(KeyedState state) {
            StateMap<Long> balances = new StateMap<>(state, "balances", RecordCodec.of(Long.class));
            for (long account = 0; account < 2_500; account++) {
                balances.put("a" + account, account);
            }
            state.put(Bytes.utf8("owner"), Bytes.EMPTY);
        }

        @Override
        protected Long execute(Request request, Command context) {
            return 0L;
        }

        @Override
        protected Long answer(Request request, Query context) {
            return 0L;
        }
    }

    private static StateMachine convertingInOpen(KeyedStore store) {
        return new FirstVersion() {
            @Override
            public String version() {
                return "1.5";
            }

            @Override
            public DurableStore durableStore() {
                return store;
            }

            @Override
            public void open(KeyedState state) {
                super.open(store.state());
            }
        };
    }

    @BeforeEach
    void listen() {
        log.start();
        root.addAppender(log);
    }

    @AfterEach
    void stopListening() {
        root.detachAppender(log);
    }

    private List<String> takeWarnings() {
        synchronized (log) {
            List<String> found = log.list.stream()
                    .map(ILoggingEvent::getFormattedMessage)
                    .filter(line -> line.contains("in the heap"))
                    .toList();
            log.list.clear();
            return found;
        }
    }

    @Test
    void commandsMoveALedgerThatStaysInUseAndTheLogNamesWhatIsLeft() throws Exception {
        try (RocksDbStores stores = new RocksDbStores(home);
                TestCluster cluster = TestCluster.raft(2)
                        .set("client.timeout", "120s")
                        .host("ledger", FirstVersion::new)
                        .start()) {
            TypedGroup<Request, Object> ledger = cluster.group("ledger", MovingLedger.CODEC);
            ledger.call(new Add("a0", 0)).get();
            deploy(cluster, member -> convertingInOpen(stores.of("m" + member)));
            assertThatThrownBy(cluster::upgrade).hasMessageContaining("open() must not write to the durable store");

            deploy(cluster, member -> new MovingLedger(stores.of("m" + member)));
            cluster.upgrade();
            assertThat(ledger.call(new Add("a999", 1)).get()).isEqualTo(1_000);
            assertThat(takeWarnings())
                    .anyMatch(line -> line.contains("2500 entries of 'balances'") && line.contains("reconcile"))
                    .noneMatch(line -> line.contains("stay behind") && line.contains("onDisk"))
                    .anyMatch(line -> line.contains("begins empty, and 1 entries"));
            assertThat(ledger.call(new Move()).get()).isEqualTo(1_499);
            cluster.stop(1);
            cluster.start(1);
            assertThatThrownBy(() -> ledger.call(new Add("a1", Long.MAX_VALUE)).get())
                    .hasMessageContaining("FAILED");
            assertThat(ledger.call(new Move()).get()).isEqualTo(499);
            assertThat(ledger.call(new Move()).get()).isZero();
            cluster.assertEqualStates();

            takeWarnings();
            cluster.set("limits.sessions", "50000");
            assertThat(ledger.call(new Balance("a999")).get()).isEqualTo(1_000);
            assertThat(takeWarnings()).isEmpty();
            StateMap<Long> moved = new StateMap<>(stores.of("m1").state(), "balances", RecordCodec.of(Long.class));
            assertThat(moved.entries(KeyRange.all()))
                    .hasSize(2_500)
                    .filteredOn(entry -> !entry.getKey().equals("a" + entry.getValue()))
                    .containsExactly(Map.entry("a999", 1_000L));
        }
    }

    @Test
    void theWarningsNameRequestIdsAndOutboxesInWords() throws Exception {
        try (RocksDbStore store = new RocksDbStore(home);
                TestCluster cluster = TestCluster.raft(1)
                        .set("client.timeout", "120s")
                        .host("ledger", Payments::new)
                        .start()) {
            cluster.group("ledger", Payments.CODEC)
                    .call(new Payments.Request.Transfer("t", Payments.WORLD, "ann", 1, ""))
                    .get();
            cluster.deploy("ledger", List.of(Payments::new, () -> new FirstVersion() {
                @Override
                public String version() {
                    return "2";
                }

                @Override
                public DurableStore durableStore() {
                    return store;
                }

                @Override
                public void open(KeyedState state) {
                    // Without the parts in the heap, the upgrade is refused.
                    new Payments().open(state);
                    new Payments().open(store.state());
                }
            }));
            cluster.upgrade();
            assertThat(takeWarnings())
                    .anyMatch(line -> line.contains("the request ids 'ids'"))
                    .anyMatch(line -> line.contains("entries of the outbox 'notices'"))
                    .noneMatch(line -> line.contains("the scope"));
        }
    }

    private static void deploy(TestCluster cluster, IntFunction<StateMachine> next) {
        for (int member : cluster.members()) {
            cluster.deploy(member, "ledger", List.of(FirstVersion::new, () -> next.apply(member)));
        }
    }
}
