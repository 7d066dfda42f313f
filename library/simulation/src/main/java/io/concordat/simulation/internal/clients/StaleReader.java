package io.concordat.simulation.internal.clients;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.invariants.Invariants;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Takes a client's position to the program of any correct member, which reads its own state, and to a learner. */
final class StaleReader {
    private final SimulatedCluster cluster;
    private final int group;
    private final Invariants invariants;
    private final ClientGroup client;
    private final RandomSource random;

    StaleReader(SimulatedCluster cluster, int group, ClientCore client, RandomSource random) {
        this.cluster = cluster;
        this.group = group;
        this.invariants = cluster.invariantsOf(group);
        this.client = new ClientGroup("simulated", client, Duration.ZERO, Duration.ZERO);
        this.random = random;
    }

    /** The client has a reply from the batch at {@code index}. */
    void replied(long index) {
        invariants.positions.replied(index, client.position());
        List<SimulatedNode> members = cluster.correctNodes();
        if (!members.isEmpty()) {
            read(members.get(random.below(members.size())), random.chance(0.2) ? 0 : client.position());
        }
        List<Integer> learners = SimulatedClient.correctLearners(cluster, client.client());
        if (!learners.isEmpty() && random.chance(0.3)) {
            int learner = learners.get(random.below(learners.size()));
            long position = client.position();
            Bytes query = query();
            CompletableFuture<Void> unused = client.within(Duration.ofSeconds(2))
                    .readingAt(learner)
                    .queryStale(query, position)
                    .thenAccept(outcome -> check(learner, query, position, outcome));
        }
    }

    private Bytes query() {
        Bytes query = cluster.plan.workload.query().next(random);
        invariants.clients.asks(query);
        return query;
    }

    private void read(SimulatedNode node, long position) {
        Bytes query = query();
        node.queryStale(group, query, position, outcome -> check(node.number, query, position, outcome));
    }

    private void check(int node, Bytes query, long position, Outcome outcome) {
        if (outcome instanceof Outcome.Reply reply) {
            Bytes answer = reply.bytes();
            long index = answer.u64(0);
            invariants.positions.read(node, position, index);
            invariants.clients.read(index, query, answer.slice(Long.BYTES, answer.length() - Long.BYTES));
        }
    }
}
