package io.concordat.cli.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.node.PortAllocator;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code cluster up} is done when every node has joined, and not when every process runs. */
@Tag("process")
class ClusterUpTest {
    @TempDir
    private Path home;

    @Test
    void F27_aNodeWithAnotherSettingIsNamedWithTheKey() throws Exception {
        Shell shell = new Shell(home);
        shell.inProcess("init ./c --nodes 3 --set jvm.heap=128MiB --base-port " + PortAllocator.freeRun(30))
                .exits(0);
        Path file = home.resolve("c/node-3/cluster.toml");
        String equal = Files.readString(file);
        Files.writeString(file, equal.replace("[settings]", "[settings]\nlimits.name-bytes = \"16B\""));
        try {
            assertThat(shell.concordat("cluster up c").exits(8).err())
                    .contains("node 3 has not joined: limits.name-bytes differs in cluster.toml: 16B at node 3");

            Files.writeString(file, equal);
            shell.inProcess("cluster down ./c/node-3").exits(0);
            assertThat(shell.concordat("cluster up c").exits(0).out()).contains("up: 3 nodes");
            assertThat(shell.inProcess("cluster down ./c -o json").exits(0).object())
                    .containsEntry("stopped", List.of(1L, 2L, 3L));
        } finally {
            shell.inProcess("cluster down ./c");
        }
    }
}
