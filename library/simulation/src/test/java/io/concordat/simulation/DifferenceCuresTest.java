package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.Condition;
import io.concordat.api.KeyedState;
import io.concordat.api.Outcome;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.api.StateMap;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.simulation.CrowdedCluster.Member;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What members report when their states differ, and the manual's cures. They run as with a third-party transport. */
@Tag("slow")
class DifferenceCuresTest {
    // The first two have the same CRC32C.
    private static final List<String> VALUES = List.of("edknxurb", "vrsvxkqp", "third", "fourth");

    /** Which of the values a node stores. */
    private IntUnaryOperator choice = node -> node - 1;

    private CrowdedCluster differing(String protocol, int revision, Map<String, String> settings) {
        CrowdedCluster cluster = cluster(protocol, revision, settings);
        serves(cluster);
        return cluster;
    }

    private CrowdedCluster cluster(String protocol, int revision, Map<String, String> settings) {
        return new CrowdedCluster(protocol, 1, settings, new CrowdedCluster.Hosting() {
            @Override
            public StateMachine machine(int node, int group, StateMachine usual) {
                return new Stamp(VALUES.get(choice.applyAsInt(node)));
            }

            @Override
            public int revision() {
                return revision;
            }
        });
    }

    private static void serves(CrowdedCluster cluster) {
        cluster.millisUntilReady();
        cluster.await(cluster.submit(0, "stamp")).orThrow();
    }

    private static void awaitReports(CrowdedCluster cluster, String code, List<Member> members) {
        cluster.millisUntil(code, () -> members.stream().allMatch(member -> member.host.conditions().stream()
                .anyMatch(condition -> condition.code().equals(code))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void restartsWithCorrectedCodeEndADifferenceWithoutAQuorum(String protocol) {
        CrowdedCluster cluster = differing(protocol, Revisions.NEWEST, Map.of());
        awaitReports(cluster, Condition.STATES_DIFFER, cluster.members);
        cluster.pass(5_000);

        choice = node -> 0;
        for (Member member : cluster.members) {
            member.crash();
            member.start();
            cluster.pass(5_000);
        }

        serves(cluster);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aMemberThatCannotRepairItselfStartsWithAnEmptyDirectory(String protocol) {
        choice = node -> node == 2 ? 1 : 0;
        CrowdedCluster cluster = differing(protocol, Revisions.NEWEST, Map.of("pbft.checkpoint-interval", "8"));
        Member outvoted = cluster.member(2);
        awaitReports(cluster, Condition.REPAIRING, List.of(outvoted));

        choice = node -> 0;
        outvoted.crash();
        outvoted.disk.wipe();
        outvoted.start();

        serves(cluster);
    }

    @Test
    void correctedCodeEndsAStallEvenAfterARestartWithTheOldCode() {
        CrowdedCluster cluster = differing("pbft", Revisions.NEWEST, Map.of("pbft.checkpoint-interval", "8"));
        for (int session = 0; session < 4; session++) {
            cluster.await(cluster.submit(0, "stamp")).orThrow();
        }
        CompletableFuture<Outcome> waiting = cluster.submit(0, "stamp");
        awaitReports(cluster, Condition.STALLED, cluster.members);
        cluster.members.forEach(Member::crash);
        cluster.members.forEach(Member::start);
        awaitReports(cluster, Condition.STATES_DIFFER, cluster.members);

        choice = node -> 0;
        cluster.members.forEach(Member::crash);
        cluster.members.forEach(Member::start);

        cluster.await(waiting).orThrow();
        serves(cluster);
    }

    @Test
    void membersThatHaveSignedADifferenceThatOnlyHashesShowAskForARecovery() {
        choice = node -> node % 2;
        CrowdedCluster cluster = differing("pbft", 4, Map.of("pbft.checkpoint-interval", "8"));
        for (int session = 0; session < 4; session++) {
            cluster.await(cluster.submit(0, "stamp")).orThrow();
        }
        CompletableFuture<Outcome> waiting = cluster.submit(0, "stamp");

        awaitReports(cluster, Condition.STALLED, cluster.members);

        assertThat(cluster.member(1).host.conditions())
                .anyMatch(each -> each.message().contains("concordat recover"));
        assertThat(waiting).isNotDone();
    }

    @Test
    void aGroupThatIsStalledForLackOfAMemberContinuesWhenItStarts() {
        choice = node -> node == 2 ? 1 : 0;
        CrowdedCluster cluster = cluster("pbft", Revisions.NEWEST, Map.of("pbft.checkpoint-interval", "8"));
        cluster.millisUntilReady();
        cluster.member(4).crash();
        for (int session = 0; session < 5; session++) {
            cluster.await(cluster.submit(0, "stamp")).orThrow();
        }
        CompletableFuture<Outcome> waiting = cluster.submit(0, "stamp");
        awaitReports(cluster, Condition.STALLED, cluster.members.subList(0, 3));

        cluster.member(4).start();

        cluster.await(waiting).orThrow();
        cluster.millisUntil("it is ready", () -> cluster.member(1).notReady() == 0);
    }

    @Test
    void inRevisionFourSnapshotsFindValuesWithOneCrc() {
        choice = node -> node == 2 ? 1 : 0;
        CrowdedCluster cluster = differing("raft", 4, Map.of("snapshot.every-commands", "1"));

        awaitReports(cluster, Condition.REPAIRING, List.of(cluster.member(2)));

        assertThat(cluster.mostNotReady(10, 1, 3)).isZero();
        assertThat(cluster.member(2).notReady()).isOne();
    }

    @Test
    void aRestartOfAllMembersDoesNotHideADifferenceThatOnlyHashesShow() {
        CrowdedCluster cluster = cluster("raft", 4, Map.of("snapshot.every-commands", "1"));
        cluster.millisUntilReady();
        cluster.member(3).crash();
        serves(cluster);
        List<Member> running = cluster.members.subList(0, 2);
        awaitReports(cluster, Condition.STATES_DIFFER, running);

        running.forEach(Member::crash);
        running.forEach(Member::start);

        awaitReports(cluster, Condition.STATES_DIFFER, running);
    }

    private static final class Stamp implements StateMachine {
        private final String value;
        private StateMap<String> values;

        Stamp(String value) {
            this.value = value;
        }

        @Override
        public void open(KeyedState state) {
            values = new StateMap<>(state, "values", Codec.UTF8);
        }

        @Override
        public Bytes apply(Command command) {
            values.put("stamp", value);
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Query query) {
            return Bytes.EMPTY;
        }
    }
}
