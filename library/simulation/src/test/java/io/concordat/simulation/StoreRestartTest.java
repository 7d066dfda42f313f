package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Changes;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.SnapshotFolder;
import io.concordat.machine.internal.MachineOnDisk;
import io.concordat.simulation.CrowdedCluster.Member;
import io.concordat.simulation.internal.machines.SimulatedKeyedStore;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a restart of member 2 costs a group on disk, and what its listeners get. */
@Tag("slow")
class StoreRestartTest {
    private static final int RESTARTED = 2;
    private static final Bytes LONG_COMMAND = Bytes.wrap(new byte[40_000]);

    private final PaddedStores stores = new PaddedStores(100L << 30);
    private final Map<Integer, Disk> disks = new TreeMap<>();
    private CrowdedCluster cluster;
    private ClientSession session;
    private Member member;

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aLargeStoreRepeatsNothingAndOwesNoSnapshot(String protocol) {
        fill(protocol, Map.of());

        member.stop();

        assertThat(repeatedByAStart()).isZero();
        cluster.pass(30_000);
        assertThat(member.host.metrics(0).getSnapshotIndex()).isZero();
        write(Bytes.EMPTY, 2);
        member.crash();
        assertThat(repeatedByAStart()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aListenerGetsWhatWasExecutedBetweenItsLastCallAndTheStop(String protocol) {
        fill(protocol, Map.of());
        List<Changes> all = changesAfter(0);
        assertThat(all).hasSize(30);

        for (int restart = 0; restart < 2; restart++) {
            member.stop();
            assertThat(repeatedByAStart()).isZero();
            assertThat(changesAfter(all.get(2).index())).isEqualTo(all.subList(3, 30));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withoutAllSavedChangesTheLogIsExecutedAgain(boolean damaged) throws IOException {
        fill("raft", Map.of());
        member.stop();
        member.start();
        String last = savedChanges().get(1);
        SnapshotFolder folder = disks.get(RESTARTED).snapshots(0);
        if (damaged) {
            byte[] content = folder.read(last, Integer.MAX_VALUE).toArray();
            content[1_000] ^= 1;
            folder.write(last, Bytes.wrap(content));
        } else {
            folder.delete(last);
        }
        member.crash();

        assertThat(repeatedByAStart()).isEqualTo(30);
        assertThat(changesAfter(0)).hasSize(30);
    }

    @Test
    void aSnapshotErasesTheSavedChangesForGood() throws IOException {
        fill("raft", Map.of("snapshot.every-commands", "35"));
        member.stop();
        assertThat(repeatedByAStart()).isZero();
        assertThat(savedChanges()).hasSize(2);

        write(Bytes.EMPTY, 10);
        assertThat(savedChanges()).isEmpty();
        member.stop();

        assertThat(savedChanges()).hasSize(1);
        assertThat(member.disk
                        .folder(0)
                        .read(savedChanges().get(0), Integer.MAX_VALUE)
                        .length())
                .isLessThan(LONG_COMMAND.length());
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void neitherAStopNorALaterCrashRepeatsAFinishedMove(String protocol) {
        Map<Integer, SimulatedKeyedStore> keyed = new TreeMap<>();
        start(protocol, Map.of("snapshot.every-commands", "3"), node -> {
            SimulatedKeyedStore store = keyed.computeIfAbsent(node, same -> new SimulatedKeyedStore());
            return new MachineOnDisk("main", new Filled(), () -> store);
        });
        write(Bytes.EMPTY, 3);
        IntPredicate hasMoved = node -> keyed.get(node).state().get(Bytes.utf8("9999")) != null;
        cluster.millisUntil("the move ends", () -> hasMoved.test(RESTARTED));

        member.stop();
        member.start();
        assertThat(hasMoved).accepts(RESTARTED);

        cluster.pass(30_000);
        cluster.members.forEach(Member::crash);
        cluster.members.forEach(Member::start);
        assertThat(hasMoved).accepts(1, 2, 3);
    }

    private void fill(String protocol, Map<String, String> settings) {
        start(protocol, settings, node -> stores.of(node, 0).machine());
        write(LONG_COMMAND, 30);
        cluster.pass(1_000);
    }

    private void start(String protocol, Map<String, String> settings, IntFunction<StateMachine> machines) {
        cluster = new CrowdedCluster(protocol, 1, settings, new CrowdedCluster.Hosting() {
            @Override
            public StateMachine machine(int node, int group, StateMachine usual) {
                return machines.apply(node);
            }

            @Override
            public ChangeFeed changes(int node) {
                return new ChangeFeed(16 << 20, task -> cluster.world.time.after(0, null, Activity.WORKLOAD, task));
            }

            @Override
            public Disk disk(int node, Disk usual) {
                disks.put(node, usual);
                return usual;
            }
        });
        cluster.millisUntilReady();
        member = cluster.member(RESTARTED);
        session = cluster.await(cluster.client(0).openSession(Duration.ofHours(1), CrowdedCluster.LONG));
    }

    private void write(Bytes command, int times) {
        for (int i = 0; i < times; i++) {
            cluster.await(session.submit(command, CrowdedCluster.LONG)).orThrow();
        }
    }

    private int repeatedByAStart() {
        PaddedStore store = stores.of(RESTARTED, 0);
        store.executions = 0;
        member.start();
        cluster.millisUntilReady();
        return store.executions;
    }

    /** Such a listener ends at a gap. */
    private List<Changes> changesAfter(long index) {
        List<Changes> changes = new ArrayList<>();
        member.host.listen(0, index, changes::add);
        cluster.pass(100);
        return changes;
    }

    private List<String> savedChanges() throws IOException {
        return member.disk.folder(0).list().stream()
                .filter(file -> file.contains("-in-saved-"))
                .sorted()
                .toList();
    }

    /** The writes of {@code open} wait in the heap, and move in a hundred steps. */
    private static final class Filled implements StateMachine {
        private static final int ENTRIES = 10_000;

        @Override
        public void open(KeyedState state) {
            if (state.get(Bytes.utf8("0")) == null) {
                for (int i = 0; i < ENTRIES; i++) {
                    state.put(Bytes.utf8(Integer.toString(i)), Bytes.wrap(new byte[300]));
                }
            }
        }

        @Override
        public Bytes apply(Command command) {
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }
}
