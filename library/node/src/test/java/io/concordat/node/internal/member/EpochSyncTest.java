package io.concordat.node.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.StateMachine;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.node.ClusterInit;
import io.concordat.node.internal.launch.RunningNode;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ConcordatAdmin;
import java.io.IOException;
import java.io.SyncFailedException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Timeout(90)
class EpochSyncTest {
    @Test
    void aFailedSyncOfTheEpochsStopsAnIdleNodeButARefusedWriteDoesNot(@TempDir Path home) throws Exception {
        new ClusterInit(home, "raft", 1, List.of("127.0.0.1"), PortAllocator.freeRun(10), Map.of("tls", "false"), false)
                .write();
        CompletableFuture<String> failure = new CompletableFuture<>();
        try (RunningNode node = RunningNode.start(home.resolve("node-1"), failure::complete);
                ConcordatAdmin admin = ConcordatAdmin.connect(home.resolve("admin.toml"))) {
            admin.set("limits.sessions", "10000");

            storeFails(node, new AccessDeniedException("epochs"));
            assertThat(node.setup.disk().failure()).isEmpty();

            storeFails(node, new SyncFailedException("a sync of epochs has failed"));
            assertThat(failure.get()).contains("a sync of epochs");
            assertThat(node.ready()).isFalse();
        }
    }

    private static void storeFails(HostedNode node, IOException cause) {
        LastingParts parts = ((ProcessFacts) node.setup.facts()).parts();
        new NodeEpochs(parts, node.configuration(), node.host.history(), false) {
            @Override
            public void store(EpochHistory history) throws IOException {
                throw cause;
            }

            @Override
            public Supplier<StateMachine> watched(GroupDefinition group, Supplier<StateMachine> machines) {
                return machines;
            }

            @Override
            public boolean keepsChanges(GroupDefinition group) {
                return false;
            }

            @Override
            public long spareHeap(NodeHeap heap) {
                return 0;
            }

            @Override
            public double bufferShare(NodeHeap heap) {
                return 1;
            }
        }.close();
    }
}
