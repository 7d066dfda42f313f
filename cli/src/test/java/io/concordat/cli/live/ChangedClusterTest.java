package io.concordat.cli.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands follow changes that were made elsewhere, and refuse wrong ones with their reason. */
@Tag("slow")
class ChangedClusterTest {
    @TempDir
    Path home;

    @Test
    void commandsSeeLaterGroupsServicesAndAddresses() throws Exception {
        try (TestCluster cluster = new TestCluster(
                home.resolve("c"), 1, "--set", "services=counter", "--set", "limits.state-bytes=16MiB")) {
            int port = PortAllocator.freeRun(10);
            cluster.json("config set services counter,lock").exits(0);
            cluster.json("lock acquire a --timeout 30s").exits(0);
            assertThat(cluster.json("member move 1 --host 127.0.0.1:" + port)
                            .exits(0)
                            .object())
                    .containsEntry("address", "127.0.0.1:" + port);
            Path elsewhere = Files.createDirectory(home.resolve("elsewhere"));
            for (String file : List.of("cluster.toml", "admin.toml", "epochs")) {
                Files.copy(cluster.directory().resolve(file), elsewhere.resolve(file));
            }
            try (ConcordatAdmin admin = ConcordatAdmin.connect(elsewhere.resolve("admin.toml"))) {
                admin.addGroup("second", List.of("counter"));
            }

            assertThat(cluster.json("status --timeout 30s").exits(0).objects())
                    .extracting(row -> row.get("group"))
                    .containsExactly("main", "second");
            cluster.json("counter add x --group second --timeout 30s").exits(0);
            cluster.json("health --timeout 30s").exits(0);
            assertThat(cluster.json("snapshot save --all --timeout 30s")
                            .exits(0)
                            .objects())
                    .hasSize(2);
            assertThat(cluster.json("config print").objects())
                    .contains(Map.of("key", "groups", "value", "second", "from", "epoch 3"));
            assertThat(cluster.json("cluster ps").object()).containsEntry("client", "127.0.0.1:" + (port + 1));
        }
    }

    @Test
    void wrongChangesAreRefusedWithTheirReason() throws Exception {
        try (TestCluster cluster = new TestCluster(home.resolve("c"), 3)) {
            cluster.json("health --timeout 30s").exits(0);
            Map.of(
                            "config set raft.electon-timeout 1s", "raft.election-timeout",
                            "config set raft.election-timeout soon", "a duration",
                            "config set jvm.heap 1GiB", "node.toml",
                            "config set protocol pbft", "4 voters",
                            "config set services counter", "only be extended",
                            "config set tls false", "cannot change",
                            "member promote 9", "not among the members [1, 2, 3]",
                            "member add --host a,b", "not a host",
                            "client add --name ../up --all", "cannot be the name",
                            "client revoke nobody", "no enrolled client")
                    .forEach((command, reason) ->
                            assertThat(cluster.json(command).exits(2).err()).contains(reason));

            assertThat(cluster.json("client add --name cluster-secret --all")
                            .exits(2)
                            .err())
                    .contains("revoked with the secret");

            assertThat(cluster.json("client add --name shop").exits(2).err()).contains("no right is named", "--all");
            assertThat(cluster.directory().resolve("clients/shop")).doesNotExist();

            cluster.stop(3);
            assertThat(cluster.json("member remove 1").exits(3).err()).contains("would lose the quorum", "node 3");
            assertThat(cluster.json("member ls --timeout 30s").exits(0).objects())
                    .extracting(row -> row.get("epoch") + " " + row.get("reachable"))
                    .containsExactly("0 true", "0 true", "null false");
        }
    }
}
