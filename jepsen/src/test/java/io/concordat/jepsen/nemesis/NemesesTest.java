package io.concordat.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.jepsen.nemesis.Nemeses.Selection;
import io.concordat.node.ClusterInit;
import io.concordat.node.internal.launch.NodeProcesses;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which faults there are, and that all that should work on this machine do. */
@Tag("slow")
class NemesesTest {
    @Test
    void onlyExpectedOnesAreMissingHere() throws IOException {
        List<String> expected;
        try (InputStream in = getClass().getResourceAsStream("/expected-skips.txt")) {
            expected = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
        }
        HostCapabilities machine = new HostCapabilities();
        for (Nemesis nemesis : Nemeses.all()) {
            nemesis.missing(machine).ifPresent(why -> assertThat(expected).contains(nemesis.name() + ": " + why));
        }
    }

    @Test
    void aListNamesNemesesAndTheirTargets() {
        List<Selection> chosen = Nemeses.select("kill, pause:leader,partition:halves,kill:primary", "raft");
        assertThat(chosen).extracting(s -> s.nemesis().name()).containsExactly("kill", "pause", "partition", "kill");
        assertThat(chosen).extracting(Selection::target).containsExactly("", "leader", "halves", "leader");
        assertThat(Nemeses.select("none", "raft")).isEmpty();
    }

    @Test
    void aMisspelledNameIsRejectedWithTheKnownNames() {
        assertThatThrownBy(() -> Nemeses.select("kil", "raft"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("kill, pause");
        assertThatThrownBy(() -> Nemeses.select("kill:halves", "raft"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("one, leader, minority, majority, all");
    }

    @Test
    void namesAreUnique() {
        assertThat(Nemeses.all()).extracting(Nemesis::name).doesNotHaveDuplicates();
    }

    @Test
    void aNemesisOfAnotherProtocolIsRejectedAndNotAmongAll() {
        assertThatThrownBy(() -> Nemeses.select("kill,byzantine", "raft"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("'byzantine' strikes clusters of pbft only");
        assertThatThrownBy(() -> Nemeses.select("transfer", "pbft")).hasMessageContaining("raft only");
        assertThat(Nemeses.select("byzantine:double-vote", "pbft"))
                .extracting(Selection::target)
                .containsExactly("double-vote");
        assertThat(Nemeses.select("all", "raft"))
                .extracting(s -> s.nemesis().name())
                .contains("transfer", "snapshot")
                .doesNotContain("byzantine");
        assertThat(Nemeses.select("all", "pbft"))
                .extracting(s -> s.nemesis().name())
                .contains("byzantine", "snapshot")
                .doesNotContain("transfer");
    }

    @Test
    void aByzantineNodeIsNotCombinedWithASwitchToRaft() {
        assertThatThrownBy(() -> Nemeses.select("protocol,byzantine", "pbft")).hasMessageContaining("tolerates no");
        assertThat(Nemeses.switchesProtocols(Nemeses.select("members,protocol", "raft")))
                .isTrue();
        assertThat(Nemeses.switchesProtocols(Nemeses.select("members,settings", "raft")))
                .isFalse();
    }

    @Test
    void logLinesAboutAByzantineNodeAreCountedFromNowOn(@TempDir Path home) throws IOException {
        Path directory = home.resolve("cluster");
        new ClusterInit(directory, "pbft", 4, List.of("127.0.0.1"), 20_000, Map.of(), false).write();
        NodeProcesses processes = new NodeProcesses(directory);
        Files.writeString(processes.log(1), "node 2 sent another proposal\n");
        ByzantineFault.Rejections rejections = new ByzantineFault.Rejections(processes, 2);
        assertThat(rejections.count()).isZero();
        String lines =
                "node 2 signed two things\na message of node 2 was dropped (1 so far): late\nnode 3 sent another\n"
                        + "node 2 is cut off after too many bad signatures, the last: of node 21\nnode 2 leads\n";
        Files.writeString(processes.log(1), lines, StandardOpenOption.APPEND);
        Files.writeString(processes.log(2), lines);
        assertThat(rejections.count()).isEqualTo(3);
    }
}
