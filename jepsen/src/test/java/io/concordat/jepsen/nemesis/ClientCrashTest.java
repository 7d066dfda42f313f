package io.concordat.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.api.Node;
import io.concordat.error.ErrorCode;
import io.concordat.jepsen.cluster.LinkConditions;
import io.concordat.jepsen.cluster.TestedCluster;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockFailedException;
import io.concordat.services.lock.LockOptions;
import io.concordat.services.lock.LockRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(120)
class ClientCrashTest {
    private static final LockOptions PATIENT =
            LockOptions.ofTtl(Duration.ofMinutes(2)).withTimeout(Duration.ofSeconds(30));

    @Test
    void theLockOfACrashedClientStaysHeld(@TempDir Path home) throws Exception {
        int port = PortAllocator.freeRun(20);
        TestedCluster.Layout layout = new TestedCluster.Layout(
                "raft", 1, port, 1, 1, "", Map.of(), TestedCluster.Addresses.LOOPBACK, LinkConditions.GOOD);
        try (TestedCluster cluster = TestedCluster.make(home.resolve("c"), layout, (node, process) -> {}, null);
                FaultTools tools = new FaultTools(home, Set.of(), 1, port);
                Node member = Concordat.node(home.resolve("c/node-1")).start();
                ClusterConnection victim = cluster.connect(0);
                ClusterConnection successor = cluster.connect(0)) {
            LockRequest request = LockRequest.exclusive("x");
            assertThat(new LockClient(victim.client(), PATIENT).acquire(request).fence())
                    .isPositive();

            RequestFaults.clientCrash()
                    .injection()
                    .inject(new NemesisContext(cluster, new Random(1), tools, new OneClient(victim)), "");

            LockClient next = new LockClient(successor.client(), PATIENT);
            assertThatThrownBy(() -> next.acquire(request.within(Duration.ZERO)))
                    .isInstanceOfSatisfying(
                            LockFailedException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.LOCK_BUSY));
        }
    }

    private record OneClient(ClusterConnection connection) implements NemesisContext.Clients {
        @Override
        public int count() {
            return 1;
        }

        @Override
        public void crash(int client) {
            connection.close();
        }

        @Override
        public void pause(int client, Duration time) {}
    }
}
