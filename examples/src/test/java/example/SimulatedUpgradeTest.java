package example;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.SeatHolds.Hold;
import example.SeatHolds.Release;
import example.SeatHolds.Request;
import example.SeatHolds.Unsent;
import example.SeatHolds.Until;
import io.concordat.Concordat;
import io.concordat.api.KeyedState;
import io.concordat.api.StateMachine;
import io.concordat.api.StateSchema;
import io.concordat.bytes.Bytes;
import io.concordat.pbft.PbftFactory;
import io.concordat.raft.RaftFactory;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.Simulation;
import io.concordat.simulation.SimulationReport;
import io.concordat.simulation.Workload;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A user's machine goes through its versions, and to disk, in the simulator. */
@Tag("slow")
class SimulatedUpgradeTest {
    private static final int SEEDS = Boolean.getBoolean("concordat.nightly") ? 30 : 2;

    private final Set<String> versionsSeen = new TreeSet<>();

    private final class Rules implements Workload.Check<Request, Object> {
        private final Map<String, Long> firstReplies = new HashMap<>();
        private final Map<String, Long> held = new HashMap<>();
        private final TreeMap<Long, String> unsent = new TreeMap<>();
        private String version = "1";
        private long messages;
        private long now;

        @Override
        public void upgradedTo(String next) {
            assertThat(next).isGreaterThan(version);
            version = next;
            versionsSeen.add(next);
        }

        @Override
        public void replyAt(Request command, Object reply, long clusterNanos) {
            now = clusterNanos;
            held.values().removeIf(until -> until <= now);
            reply(command, reply);
        }

        @Override
        public void reply(Request command, Object reply) {
            if (command instanceof Hold hold) {
                if (firstReplies.isEmpty()) {
                    // A group that is created after a removal begins with higher numbers, so that none is repeated.
                    assertThat((Long) reply).isPositive();
                    messages = (Long) reply - 1;
                }
                // A repeat may come from another client, who must not get the first reply.
                Long first = firstReplies.get(hold.id());
                if (first == null) {
                    firstReplies.put(hold.id(), hold(hold));
                }
                if (first == null || !reply.equals(-1L)) {
                    assertThat(reply).isEqualTo(firstReplies.get(hold.id()));
                }
            } else if (command instanceof Release release) {
                assertThat(version).isNotEqualTo("1");
                assertThat(reply).isEqualTo(held.remove(release.seat()) != null);
            } else {
                // The outbox returns one page of messages, but at least one.
                int page = Math.max(1, ((Map<?, ?>) reply).size());
                Map<Long, String> oldest = unsent.headMap(messages - unsent.size() + page, true);
                assertThat(reply).isEqualTo(oldest);
            }
        }

        private long hold(Hold hold) {
            if (held.putIfAbsent(hold.seat(), now + SeatHolds.holdNanos(version)) != null) {
                return SeatHolds.TAKEN;
            }
            unsent.put(++messages, hold.id());
            return messages;
        }

        @Override
        public void answerAt(Request query, Object answer, long clusterNanos) {
            assertThat((Long) answer).isGreaterThan(clusterNanos);
        }

        /** A step of the move to disk is no timer of the machine. */
        @Override
        public void timerRan(long clusterNanos) {
            assertThat(held.values()).anyMatch(until -> until <= clusterNanos);
        }
    }

    private static Request command(RandomSource random) {
        int id = random.below(1_000);
        if (random.chance(0.7)) {
            return new Hold("id" + id, "A" + id % 40);
        }
        return random.chance(0.05) ? new Unsent() : new Release("A" + id % 40);
    }

    private Workload workload(Supplier<StateMachine> first) {
        return Workload.typed(
                first,
                SeatHolds.CODEC,
                SimulatedUpgradeTest::command,
                random -> new Until("A" + random.below(40)),
                Rules::new);
    }

    private static Supplier<StateMachine> version(String name) {
        return () -> new SeatHolds(name);
    }

    private Simulation calm(Supplier<StateMachine> first) {
        return Simulation.of(new RaftFactory())
                .workload(workload(first))
                .faults("none")
                .clients(1)
                .time(Duration.ofSeconds(8))
                .seeds(1, 1);
    }

    @Test
    @Tag("seeds")
    void idsTimersAndMessagesSurviveUpgradesAndTheMoveToDisk() {
        for (Simulation protocol : List.of(
                Simulation.of(new RaftFactory()),
                Simulation.of(new PbftFactory()).nodes(4))) {
            versionsSeen.clear();
            Simulation simulation = protocol.workload(workload(version("1")))
                    .upgradeTo(version("2"))
                    .upgradeTo(Concordat.onDisk(version("2")))
                    .upgradeTo(Concordat.onDisk(version("3")))
                    .faults("all");
            // Faults can hold an upgrade back until they end, so seeds run until one has moved to disk among them.
            boolean moved = false;
            for (int seed = 1; seed <= SEEDS || (!moved && seed <= 30); seed++) {
                SimulationReport report = simulation.seeds(seed, seed).run();
                report.orThrow();
                moved |= report.faults().handovers().getOrDefault("upgrades-under-faults", 0L) >= 2;
            }
            assertThat(moved).isTrue();
            assertThat(versionsSeen).containsExactly("2", "3");
        }
    }

    @Test
    void aMachineCanBeginOnDisk() {
        SimulationReport report = calm(Simulation.onDisk(version("1")))
                .upgradeTo(Concordat.onDisk(version("2")))
                .run();
        report.orThrow();
        assertThat(report.faults().handovers()).containsEntry("upgrades-under-faults", 1L);
    }

    @Test
    void aVersionThatLosesTheOldEntriesFailsTheCheck() {
        Simulation simulation = calm(version("1")).upgradeTo(() -> new SeatHolds("2") {
            @Override
            protected void open(KeyedState state, Handlers on) {
                StateSchema.of(state)
                        .abandons("held")
                        .abandons("holds")
                        .abandons("ids")
                        .abandons("notices");
                super.open(state.scoped(Bytes.utf8("new")), on);
            }
        });
        assertThat(simulation.run(1).violations().get(0).invariant()).isEqualTo("reply-equals-replay");
    }

    @Test
    void aRefusedUpgradeFailsWithItsReason() {
        Simulation backToTheHeap =
                calm(Simulation.onDisk(version("1"))).upgradeTo(version("3")).time(Duration.ofSeconds(1));
        assertThat(backToTheHeap.run(1).violations().get(0).toString())
                .contains("upgrades-succeed", "durableStore()", "onDisk");
    }

    @Test
    void theLastVersionMustReadEveryRequest() {
        assertThat(calm(version("1"))
                        .upgradeTo(version("1.1"))
                        .run(1)
                        .violations()
                        .get(0)
                        .message())
                .contains("MALFORMED");
    }

    @Test
    void eachUpgradeNeedsANewVersion() {
        assertThatThrownBy(calm(version("1")).upgradeTo(version("1"))::run).hasMessageContaining("override version()");
    }
}
