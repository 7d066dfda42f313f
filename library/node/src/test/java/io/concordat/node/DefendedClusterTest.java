package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.LeaderTask;
import io.concordat.api.Node;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.files.ClusterFile;
import io.concordat.node.internal.member.HostedNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that begins to run PBFT defends itself, and no leader's task starves in silence for that. */
@Tag("slow")
@Timeout(180)
class DefendedClusterTest {
    private static final String TURN = "pbft.rotation-interval";
    private static final String EXEMPT = "pbft.rotation-exempt";
    private static final String BOUND = "log.unexecuted-commands";
    private static final Map<String, String> DEFENCES = Map.of(TURN, "5s", BOUND, "2000");

    private static Map<String, String> init(Path directory, String protocol, Map<String, String> settings)
            throws IOException {
        new ClusterInit(directory, protocol, 4, List.of("127.0.0.1"), 7_400, settings, false).write();
        assertThat(directory.resolve(ClusterFile.NAME)).content().doesNotContain("\"off\"");
        return ClusterFile.read(directory.resolve(ClusterFile.NAME)).settings().values();
    }

    private static Map<String, String> settings(Configuration configuration) {
        return configuration.settings().values();
    }

    @Test
    void initWritesTheDefencesOfPbftUnlessTheyAreOff(@TempDir Path root) throws IOException {
        assertThat(init(root.resolve("a"), "pbft", Map.of())).containsAllEntriesOf(DEFENCES);
        assertThat(init(root.resolve("b"), "pbft", Map.of(TURN, "off", BOUND, "off")))
                .doesNotContainKeys(TURN, BOUND);
        assertThat(init(root.resolve("c"), "raft", Map.of(BOUND, "off"))).doesNotContainKeys(TURN, BOUND);
    }

    @Test
    void aRotatingGroupRunsOnlyTasksThatCanResume() {
        try (TestCluster cluster = TestCluster.pbft(4)
                .host("tally", Tally::new)
                .hostType("tenant", name -> new Tally())
                .start()) {
            assertThat(settings(cluster.configuration())).containsAllEntriesOf(DEFENCES);
            Node node = cluster.node(1);
            assertThatThrownBy(() -> node.whileLeading("tally", fence -> {}))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContainingAll("'tally'", "LeaderTask.resumable", EXEMPT);
            assertThatThrownBy(() -> node.whileLeadingEach("tenant", name -> fence -> {}))
                    .hasMessageContainingAll("'tenant'", "whileLeadingEachResumable", EXEMPT);

            cluster.set(TURN, "1s");
            Set<Integer> ran = ConcurrentHashMap.newKeySet();
            for (int member : cluster.members()) {
                cluster.node(member).whileLeading("tally", LeaderTask.resumable(fence -> ran.add(member)));
            }
            while (ran.size() < 2) {
                cluster.group("tally").submit(Bytes.utf8("work")).join();
            }

            assertThat(settings(cluster.set(BOUND, "off"))).doesNotContainKey(BOUND);
            cluster.set(EXEMPT, "long-*");
            cluster.members().forEach(member -> cluster.node(member).whileLeadingEach("tenant", name -> fence -> {}));
            cluster.createGroups("tenant", List.of("long-1"));
            assertThatThrownBy(() -> cluster.createGroups("tenant", List.of("short")))
                    .hasMessageContainingAll("'tenant'", EXEMPT);

            assertThat(settings(cluster.set(TURN, "off"))).doesNotContainKeys(TURN, BOUND);
            cluster.createGroups("tenant", List.of("short"));
            assertThatThrownBy(() -> cluster.set(TURN, "5s")).hasMessageContainingAll("'tenant'", EXEMPT);
        }
    }

    @Test
    void aSwitchWaitsForTheDeclarationsOfOneMemberAndThenTurnsTheDefencesOn() throws Exception {
        try (TestCluster cluster = TestCluster.raft(4).host("tally", Tally::new).start()) {
            AutoCloseable undeclared = cluster.node(3).whileLeading("tally", fence -> {});
            assertThatThrownBy(() -> cluster.set("protocol", "pbft")).hasMessageContainingAll("'tally'", EXEMPT);
            undeclared.close();

            assertThat(settings(cluster.set("protocol", "pbft"))).containsAllEntriesOf(DEFENCES);
        }
    }

    @Test
    void aTaskWhoseMemberWasOutvotedFailsInsteadOfStarving() {
        try (TestCluster cluster =
                TestCluster.pbft(4).set(TURN, "off").host("tally", Tally::new).start()) {
            HostedNode outvoted = (HostedNode) cluster.node(3);
            outvoted.whileLeading("tally", fence -> {});

            cluster.set(TURN, "1s");
            while (outvoted.metrics().get("tally").getLeaderTaskFailures() == 0) {
                cluster.group("tally").submit(Bytes.utf8("work")).join();
            }

            assertThat(settings(cluster.set(BOUND, "3000"))).containsEntry(BOUND, "3000");
        }
    }
}
