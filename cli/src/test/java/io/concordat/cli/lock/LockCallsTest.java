package io.concordat.cli.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.cli.Ran;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.remote.internal.connection.ClusterConnection;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class LockCallsTest {
    @TempDir
    Path home;

    @Test
    void aSessionThatWasLostBeforeTheWaitEndsTheWait() {
        Path directory = home.resolve("c");
        Ran.concordat("init", directory.toString(), "--nodes", "1").exits(0);
        ClientFile identity = ClientFile.read(directory.resolve(ClientFile.NAME));
        ClusterFile cluster = ClusterFile.read(directory.resolve(ClusterFile.NAME));
        try (ClusterConnection connection = ClusterConnection.open(cluster, identity, "main")) {
            LockCalls calls = new LockCalls(connection.client(), Duration.ofSeconds(30), Duration.ofSeconds(1));
            calls.lost("SESSION_UNKNOWN");
            assertThat(calls.event(7)).isCompletedExceptionally();
        }
    }
}
