package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Command;
import io.concordat.api.Outcome;
import io.concordat.api.Query;
import io.concordat.api.StateMachine;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.client.ClientGroup;
import io.concordat.config.Settings;
import io.concordat.pbft.PbftFactory;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.monitor.PaddedCommands;
import io.concordat.simulation.internal.plan.SimulationPlan;
import io.concordat.simulation.internal.time.Incarnation;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Small requests with large answers, on thin links. In virtual time. */
class LargeAnswersTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long LINK = 100_000;

    private SimulatedCluster world;
    private List<ClientGroup> clients;
    private long submitted;
    private long answeredBytes;
    private final List<Outcome> failures = new ArrayList<>();

    /** A round of all replies takes three attempts of a client, and 6 s of its timeout. */
    @ParameterizedTest
    @CsvSource({"raft, 1, 30", "raft, 10, 1"})
    void repliesFillTheUplinksOfMembers(String protocol, int clientCount, int outstanding) {
        start(protocol, clientCount);
        limitUplinks();

        keepSubmitting(outstanding, (int) (6 * LINK / clientCount / outstanding));
        pass(25_000);

        assertThat(failures).isEmpty();
        assertThat(answeredBytes).isGreaterThan(22 * LINK);
    }

    private void limitUplinks() {
        world.nodes.forEach(node -> world.network.limitUplink(node.number, LINK));
    }

    private void keepSubmitting(int outstanding, int replyBytes) {
        for (ClientGroup client : clients) {
            for (int i = 0; i < outstanding; i++) {
                keepSubmitting(client, replyBytes);
            }
        }
    }

    private void keepSubmitting(ClientGroup client, int replyBytes) {
        CompletableFuture<?> unused = submit(client, replyBytes).thenAccept(outcome -> {
            if (outcome instanceof Outcome.Reply reply) {
                answeredBytes += reply.bytes().length();
            } else {
                failures.add(outcome);
            }
            keepSubmitting(client, replyBytes);
        });
    }

    private CompletableFuture<Outcome> submit(ClientGroup client, int replyBytes) {
        return client.submit(PaddedCommands.of(
                ++submitted, 0, new ByteWriter(4).u32(replyBytes).toBytes()));
    }

    private void start(String protocol, int clientCount) {
        boolean raft = protocol.equals("raft");
        SimulationPlan plan = new SimulationPlan(raft ? new RaftFactory() : new PbftFactory());
        plan.nodes = raft ? 3 : 4;
        plan.clients = clientCount;
        plan.faults = Set.of();
        plan.workload = Workload.of(Sizes::new, random -> Bytes.EMPTY, random -> Bytes.EMPTY);
        plan.settings = Settings.of(Map.of(
                "raft.lease", "false",
                "snapshot.every-commands", "200000",
                "snapshot.trailing-log", "256MiB",
                "pbft.checkpoint-interval", "64"));
        world = new SimulatedCluster(plan, 2);
        world.nodes.forEach(SimulatedNode::format);
        world.nodes.forEach(SimulatedNode::start);
        pass(3_000);
        clients = IntStream.range(0, clientCount).mapToObj(this::connect).toList();
        List<CompletableFuture<Outcome>> first =
                clients.stream().map(client -> submit(client, 0)).toList();
        pass(1_000);
        assertThat(first).allMatch(outcome -> outcome.getNow(null) instanceof Outcome.Reply);
    }

    private ClientGroup connect(int client) {
        int machine = world.machines.client(client);
        return new ClientGroup(
                "main",
                world.newClient(
                        new Incarnation(machine, 1, "client"),
                        world.plan.signatures.signer(machine),
                        0,
                        world.random.split()),
                Duration.ofSeconds(60),
                TIMEOUT);
    }

    private void pass(long millis) {
        world.time.runUntil(world.time.now() + millis * MILLI);
    }

    /** A request names the size of its answer. */
    private static final class Sizes implements StateMachine {
        @Override
        public Bytes apply(Command command) {
            return answer(command.bytes());
        }

        @Override
        public Bytes query(Query query) {
            return answer(query.bytes());
        }

        private static Bytes answer(Bytes request) {
            return Bytes.wrap(new byte[ByteBuffer.wrap(request.toArray()).getInt()]);
        }
    }
}
