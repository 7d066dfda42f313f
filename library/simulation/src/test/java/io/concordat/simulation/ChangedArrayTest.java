package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.TypedStateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.config.Settings;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.CrowdedCluster.Member;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A machine changes an array after it has stored it. */
@Tag("slow")
class ChangedArrayTest {
    private static final Codec.Pair<String, String> CODEC = new Codec.Pair<>(Codec.UTF8, Codec.UTF8);

    private boolean corrected;
    private boolean grows;
    private int sold;

    private CrowdedCluster halls(String protocol, Map<String, String> settings) {
        return new CrowdedCluster(protocol, 1, settings, new CrowdedCluster.Hosting() {
            @Override
            public StateMachine machine(int node, int group, StateMachine usual) {
                return new Hall();
            }

            @Override
            public int revision() {
                return Revisions.COPIED_ARRAYS - 1;
            }
        });
    }

    private void sell(CrowdedCluster cluster, int seats) {
        cluster.millisUntilReady();
        for (int i = 0; i < seats; i++) {
            assertThat(cluster.await(cluster.submit(0, "sell")).orThrow().toUtf8())
                    .endsWith("sold " + ++sold);
        }
        cluster.pass(3_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void theGroupServesAndKeepsItsLogUntilCorrectedCodeExecutesItAgain(String protocol) {
        Map<String, String> settings = Map.of(
                "snapshot.every-commands",
                "4",
                "snapshot.trailing-log",
                "1KiB",
                "pbft.checkpoint-interval",
                "16",
                "replay.accept",
                "all");
        CrowdedCluster cluster = halls(protocol, settings);
        sell(cluster, 20);
        assertThat(cluster.members).allMatch(each -> each.host.metrics(0).getStateDamaged() && each.notReady() == 0);
        long executed = cluster.member(1).host.metrics(0).getAppliedIndex();

        cluster.members.forEach(Member::crash);
        corrected = true;
        cluster.members.forEach(Member::start);
        sell(cluster, 20);
        assertThat(cluster.members)
                .map(each -> each.host.metrics(0))
                .allMatch(status -> !status.getStateDamaged() && status.getSnapshotIndex() > executed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aMachineThatReplacesWhatItHasChangedTakesSnapshotsAndRestartsFromThem(String protocol) {
        grows = true;
        CrowdedCluster cluster =
                halls(protocol, Map.of("snapshot.every-commands", "4", "pbft.checkpoint-interval", "16"));
        for (int i = 0; i < 20; i++) {
            sell(cluster, 1);
        }

        cluster.member(1).crash();
        cluster.member(1).start();
        sell(cluster, 1);

        assertThat(cluster.members)
                .map(each -> each.host.metrics(0))
                .allMatch(status ->
                        !status.getStateDamaged() && status.getSnapshotIndex() > 0 && status.getDifferedAt() == 0);
    }

    @Test
    void inTheNewestRevisionTheMistakeIsHarmless() {
        SimulationResult result = Simulation.of(new RaftFactory())
                .faults("none")
                .clients(1)
                .time(Duration.ofSeconds(2))
                .settings(Settings.of(Map.of("snapshot.every-commands", "4")))
                .workload(Workload.typed(
                        Hall::new, CODEC, random -> "sell", random -> "look", () -> (command, reply) -> {}))
                .run(1);

        assertThat(result.violations()).isEmpty();
    }

    /** Each command sells a seat. Until it is corrected, it changes the array that it has stored. */
    private final class Hall extends TypedStateMachine<String, String> {
        private static final Bytes KEY = Bytes.utf8("hall");
        private KeyedState state;
        private byte[] seats;

        Hall() {
            super(CODEC);
        }

        @Override
        public void open(KeyedState opened) {
            state = opened;
            Bytes stored = state.get(KEY);
            seats = stored == null ? new byte[400] : stored.toArray();
        }

        @Override
        protected String execute(String command, Command context) {
            seats[0]++;
            if (grows) {
                seats = Arrays.copyOf(seats, seats.length + 1);
            }
            state.put(KEY, Bytes.wrap(corrected ? seats.clone() : seats));
            return "sold " + seats[0];
        }

        @Override
        protected String answer(String query, Query context) {
            return "sold " + seats[0];
        }
    }
}
