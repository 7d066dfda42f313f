package io.concordat.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.etcd.RawClient.Exchange;
import io.concordat.etcd.internal.wire.Kv.Empty;
import io.concordat.etcd.internal.wire.Maintenance.SnapshotResponse;
import io.concordat.node.ClusterInit;
import io.concordat.node.internal.imports.ClusterImport;
import io.concordat.node.internal.launch.RunningNode;
import io.concordat.node.internal.process.PortAllocator;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** From the port's own snapshot. {@code checks/acceptance/run etcd-mirror} also restores that of a real etcd. */
@Timeout(120)
@Tag("slow")
class SnapshotRestoreTest {
    private static final String ALL = "key: '\\0' range_end: '\\0'";

    @TempDir
    Path home;

    @Test
    void keysKeepTheirRevisionsAndLeasesAndADamagedFileIsRefused() throws Exception {
        Path file = home.resolve("keys.db");
        String saved;
        try (EtcdServer server = EtcdServer.start(null, Map.of());
                RawClient client = new RawClient(server.port());
                OutputStream out = Files.newOutputStream(file)) {
            client.grant(7, 1_000);
            List.of("key: 'b'", "key: 'gone'", "key: 'a' lease: 7", "key: 'b' value: '2'")
                    .forEach(client::put);
            client.delete("key: 'gone'");
            saved = client.range(ALL).replaceFirst("header \\{.*?}", "");
            Exchange<SnapshotResponse> blobs = client.call(
                    "Maintenance/Snapshot", Empty.getDefaultInstance(), SnapshotResponse.getDefaultInstance());
            for (Object next = blobs.take(); next instanceof SnapshotResponse part; next = blobs.take()) {
                part.getBlob().writeTo(out);
            }
        }
        int port = PortAllocator.freeRun(10);
        ClusterInit layout = new ClusterInit(home.resolve("c"), "raft", 1, List.of("127.0.0.1"), port, Map.of(), false);
        byte[] changed = Files.readAllBytes(file);
        changed[100] ^= 1;
        Path damaged = Files.write(home.resolve("damaged.db"), changed);
        assertThatThrownBy(() -> ClusterImport.from(damaged, layout, 0, warning -> {}))
                .hasMessageContaining("checksum");
        assertThat(layout.directory()).doesNotExist();

        long floor = ClusterImport.from(file, layout, 0, warning -> {}).floor();
        try (RunningNode node = RunningNode.start(home.resolve("c/node-1"), reason -> {});
                RawClient client = new RawClient(node.entry().peerPort() + 3)) {
            assertThat(Stream.generate(() -> client.range(ALL))
                            .filter(answer -> !answer.startsWith("UNAVAILABLE"))
                            .findFirst())
                    .contains("header { revision: " + floor + " }" + saved);
            client.revoke(7);
            assertThat(client.range(ALL)).contains("revision: " + (floor + 1)).endsWith("count: 1");
        }
    }
}
