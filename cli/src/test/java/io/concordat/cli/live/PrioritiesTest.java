package io.concordat.cli.live;

import static io.concordat.cli.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.cli.Ran;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class PrioritiesTest {
    @TempDir
    Path home;

    private static void writesUnder(TestCluster cluster, long primary) {
        cluster.json("counter add x --timeout 60s").exits(0);
        eventually("node " + primary + " is the primary", () -> cluster.json("status").objects().stream()
                .anyMatch(row ->
                        "primary".equals(row.get("role")) && row.get("node").equals(primary)));
    }

    @Test
    void initRefusesThePriorityOfNoMember() {
        Ran ran =
                Ran.json("init", home.resolve("c").toString(), "--protocol", "raft", "--set", "leader.priorities=4=1");
        assertThat(ran.exits(2).err()).contains("names '4', which is no member");
    }

    @Test
    void replicasAndVerifyAgreeOnThePrimariesInEveryEpoch() throws Exception {
        try (TestCluster cluster =
                new TestCluster(home.resolve("c"), 4, "--protocol", "pbft", "--set", "leader.priorities=3=10")) {
            writesUnder(cluster, 3);
            cluster.stop(1);
            Ran.json("verify", cluster.home(1).toString()).exits(0);

            Path file = cluster.home(1).resolve("cluster.toml");
            String written = Files.readString(file);
            Files.writeString(file, written.replace("3=10", "2=10"));
            assertThatThrownBy(() -> cluster.start(1)).hasMessageContaining("leader.priorities was 3=10 and is 2=10");
            Files.writeString(file, written);
            cluster.start(1);

            assertThat(cluster.json("config set leader.priorities 9=1").err()).contains("no member");
            cluster.json("config set leader.priorities 4=1 --timeout 60s").exits(0);
            writesUnder(cluster, 4);
            cluster.stop(2);
            Ran.json("verify", cluster.home(2).toString()).exits(0);
        }
    }
}
