package tenants;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.concordat.api.Node;
import io.concordat.api.TypedGroup;
import io.concordat.node.TestCluster;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class MetadataTest {
    private static TestCluster start() throws Exception {
        TestCluster cluster = TestCluster.raft(3)
                .services("counter")
                .hostType(Metadata.TYPE, tenant -> new Metadata())
                .start();
        cluster.createGroups(Metadata.TYPE, List.of("acme"));
        return cluster;
    }

    @Test
    void theNextLeaderReportsEveryAcknowledgedWrite() throws Exception {
        BlockingQueue<UsageReport.Line> lines = new LinkedBlockingQueue<>();
        try (TestCluster cluster = start()) {
            for (int member : cluster.members()) {
                Node node = cluster.node(member);
                node.whileLeadingEachResumable(Metadata.TYPE, tenant -> new UsageReport(node, tenant, lines::add));
            }
            long first = lines.take().fence();
            cluster.group("acme", Metadata.CODEC)
                    .call(new Metadata.Put("/owner", "alice"))
                    .get();
            lines.clear();
            cluster.stop(cluster.leader("acme"));
            UsageReport.Line next = lines.take();
            assertTrue(next.fence() > first);
            assertEquals(1, next.writes());
        }
    }

    @Test
    void aReplicaServesATenantAndANameThatIsUsedAgainBeginsEmpty() throws Exception {
        try (TestCluster cluster = start()) {
            int replica = cluster.addLearner();
            TypedGroup<Metadata.Request, Object> acme = cluster.group("acme", Metadata.CODEC);
            acme.call(new Metadata.Put("/owner", "alice")).get();
            Metadata.Get owner = new Metadata.Get("/owner");
            assertEquals("alice", acme.readingAt(replica).call(owner).get().value());

            cluster.removeGroups(List.of("acme"));
            cluster.createGroups(Metadata.TYPE, List.of("acme"));
            assertEquals(new Metadata.Entry("", 0), cluster.group("acme", Metadata.CODEC).call(owner).get());
        }
    }
}
