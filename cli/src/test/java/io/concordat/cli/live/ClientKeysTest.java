package io.concordat.cli.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.cli.Ran;
import io.concordat.error.StartRefused;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Client and administrator keys change while the cluster serves: docs/operate/older-releases.md has the procedure.
 */
@Tag("slow")
class ClientKeysTest {
    @TempDir
    private Path home;

    @ParameterizedTest
    @CsvSource("raft, 3")
    void F17_keysAreAddedAndRevokedByRestartingNodesOneAfterTheOther(String protocol, int nodes) throws Exception {
        try (TestCluster cluster = new TestCluster(home.resolve("c"), nodes, "--protocol", protocol)) {
            Path newClient = home.resolve("newClient");
            Ran.concordat("init", newClient.toString(), "--nodes", "1").exits(0);
            String old = key(cluster.directory(), ClientFile.NAME);
            String added = key(newClient, ClientFile.NAME);
            String admin = key(newClient, ClientFile.ADMIN);
            cluster.json("counter add x").exits(0);

            change(cluster, nodes, cluster.directory(), old, old + "\", \"" + added);
            change(cluster, nodes, cluster.directory(), key(cluster.directory(), ClientFile.ADMIN), admin);
            publish(cluster, newClient);
            cluster.json("counter add x").exits(0);
            assertThat(value(newClient, "counter add x")).isEqualTo("3");
            Ran.json(arguments("snapshot save", newClient)).exits(0);
            cluster.json("snapshot save").exits(8);

            change(cluster, nodes, newClient, old + "\", \"" + added, added);
            assertThat(value(newClient, "counter add x")).isEqualTo("4");
            assertThat(cluster.json("counter add x").exits(8).error()).containsEntry("error", "WRONG_IDENTITY");
        }
    }

    @Tag("nightly")
    @ParameterizedTest
    @CsvSource("pbft, 4")
    void restartsChangeTheKeysUnderPbftToo(String protocol, int nodes) throws Exception {
        F17_keysAreAddedAndRevokedByRestartingNodesOneAfterTheOther(protocol, nodes);
    }

    /** In each node's file, with a restart of that node; {@code client} is served all the time. */
    private static void change(TestCluster cluster, int nodes, Path client, String from, String to)
            throws IOException, StartRefused {
        for (int node = 1; node <= nodes; node++) {
            Path file = cluster.home(node).resolve(ClusterFile.NAME);
            Files.writeString(file, Files.readString(file).replace(from, to));
            cluster.stop(node);
            cluster.start(node);
            value(client, "counter get x");
        }
    }

    private static void publish(TestCluster cluster, Path newClient) throws IOException {
        Files.writeString(
                newClient.resolve(ClusterFile.NAME),
                ClusterFile.read(cluster.home(1).resolve(ClusterFile.NAME)).write());
    }

    private static String key(Path directory, String file) {
        return ClientFile.read(directory.resolve(file)).key().publicKey().toHex();
    }

    private static String value(Path directory, String command) {
        return String.valueOf(
                Ran.json(arguments(command, directory)).exits(0).object().get("value"));
    }

    private static String[] arguments(String command, Path directory) {
        return (command + " --timeout 30s --cluster " + directory).split(" ");
    }
}
