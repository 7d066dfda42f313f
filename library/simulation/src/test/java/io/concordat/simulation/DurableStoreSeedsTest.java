package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.config.Settings;
import io.concordat.engine.internal.snapshot.MemoryStore;
import io.concordat.pbft.PbftFactory;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.internal.machines.Table;
import io.concordat.simulation.internal.machines.TableWorkload;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The store holds a hash of all commands, so a command that is lost or repeated changes every later reply. */
@Tag("seeds")
class DurableStoreSeedsTest {
    private final Queue<MemoryStore> stores = new ConcurrentLinkedQueue<>();

    private record Chain(MemoryStore durableStore) implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            durableStore.value = Hash.of(durableStore.value, command.bytes()).bytes();
            return durableStore.value;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }

    private static final class Model implements Workload.Model {
        private Bytes chain = Bytes.EMPTY;

        @Override
        public Bytes reply(long position, Bytes command, Bytes replied) {
            chain = Hash.of(chain, command).bytes();
            return chain;
        }

        @Override
        public Bytes answer(long position, Bytes query, Bytes answered) {
            return Bytes.EMPTY;
        }
    }

    @Test
    void underRaftEachCommandTakesEffectOnce() {
        passes(Simulation.of(new RaftFactory()).faults("all,changes").seeds(1, Seeds.last(2, 100)));
    }

    @Test
    void underPbftEachCommandTakesEffectOnce() {
        passes(Simulation.of(new PbftFactory()).nodes(4).faults("all,changes").seeds(1, Seeds.last(1, 50)));
    }

    @Test
    @Tag("nightly")
    void aKeyedStoreOutlastsFailedCommandsAndFailedWrites() {
        TableWorkload table = new TableWorkload(
                new Table(Table.Home.KEYED_STORE, 24, 16, false, 0.2, Long.MAX_VALUE), Workload.registers());
        for (Simulation simulation : List.of(
                Simulation.of(new RaftFactory()).seeds(1, 4),
                Simulation.of(new PbftFactory()).nodes(4).seeds(1, 2))) {
            simulation
                    .workload(table.workload())
                    .machinesPerMember(table::machinesOfOneMember)
                    .faults("failed-sync,changes")
                    .time(Duration.ofSeconds(6))
                    .run()
                    .orThrow();
        }
    }

    private void passes(Simulation simulation) {
        Workload.Source any = random -> Bytes.utf8(Integer.toString(random.below(1_000)));
        SimulationReport report = simulation
                .workload(new Workload(() -> new Chain(new MemoryStore()), any, any, Model::new))
                .machinesPerMember(() -> {
                    MemoryStore store = new MemoryStore();
                    stores.add(store);
                    return () -> new Chain(store);
                })
                .settings(Settings.of(Map.of(
                        "snapshot.every-commands",
                        "10",
                        "snapshot.trailing-log",
                        "1",
                        "pbft.checkpoint-interval",
                        "8")))
                .time(Duration.ofSeconds(10))
                .run();
        report.orThrow();
        assertThat(stores).as("a member has fetched its store").anyMatch(store -> store.received > 0);
    }
}
