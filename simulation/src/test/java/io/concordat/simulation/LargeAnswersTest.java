package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Changes;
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
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Small requests with large answers, on thin links. In virtual time. */
@Tag("slow")
class LargeAnswersTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long LINK = 100_000;

    private SimulatedCluster world;
    private List<ClientGroup> clients;
    private long submitted;
    private long answeredBytes;
    private final Set<String> failures = new TreeSet<>();

    /** A round of all replies takes three attempts of a client, and 6 s of its timeout. */
    @ParameterizedTest
    @CsvSource({"raft, 1, 30", "raft, 10, 1", "pbft, 1, 30", "pbft, 10, 1"})
    void repliesFillTheUplinksOfMembers(String protocol, int clientCount, int outstanding) {
        start(protocol, clientCount);
        limitUplinks();

        keepAsking("command", outstanding, (int) (6 * LINK / clientCount / outstanding));

        assertThat(partOfLinkDuring(27)).isGreaterThan(0.85);
        assertThat(failures).isEmpty();
    }

    /** A round would take 24 s. The first one is sent before the size of its answers is known. */
    @ParameterizedTest
    @CsvSource({"raft, command, 1, 48", "pbft, command, 4, 12", "raft, query, 4, 12", "pbft, query, 4, 12"})
    void clientsThatAskForTooMuchStillGetMostOfTheRate(String protocol, String kind, int clientCount, int outstanding) {
        start(protocol, clientCount);
        limitUplinks();
        keepAsking(kind, outstanding, 50_000);
        pass(45_000);
        failures.clear();

        assertThat(partOfLinkDuring(30)).isGreaterThan(0.8);
        assertThat(failures).containsOnly("BUSY");
    }

    @Test
    void aRoundTripOfHalfTheTimeoutDoesNotPassForAThinLink() {
        start("raft", 1);
        clients = List.of(connect(0).within(Duration.ofSeconds(1)));
        int machine = world.machines.client(0);
        CompletableFuture<?> unused = submit(clients.get(0), 0);
        world.nodes.forEach(node -> world.network.link(node.number, machine).distance(250 * MILLI, 0));
        world.nodes.forEach(node -> world.network.link(machine, node.number).distance(250 * MILLI, 0));
        pass(10_000);
        keepAsking("command", 25, 20_000);
        pass(10_000);
        failures.clear();

        assertThat(partOfLinkDuring(10)).isGreaterThan(8);
        assertThat(failures).isEmpty();
    }

    /** The answers of the first burst take 24 s, and each is late. */
    @Test
    void readsGoOnOneAtATimeIfNoAnswerHasShownItsSize() {
        start("raft", 1);
        ClientGroup client = clients.get(0);
        limitUplinks();
        CompletableFuture<?> unused = client.query(size(1_200_000));
        keepAsking("query", 24, 50_000);
        pass(45_000);

        assertThat(partOfLinkDuring(30)).isGreaterThan(0.8);
    }

    /** The first burst is answered twice, because no byte has arrived when the clients order it in the log. */
    @Test
    void distantReadersRememberTheSizeOfAnswersThroughTheirPauses() {
        start("pbft", 4);
        limitUplinks();
        world.network.distance(150 * MILLI, 0);
        keepAsking("query", 12, 50_000);
        pass(80_000);

        assertThat(partOfLinkDuring(30)).isGreaterThan(0.8);
    }

    /** One answer for each client takes 14 s. */
    @ParameterizedTest
    @CsvSource({"raft, query", "pbft, command"})
    void aCrowdTakesTurnsWhileAnotherClientIsServed(String protocol, String kind) {
        start(protocol, 8);
        ClientGroup other = clients.get(7);
        clients = clients.subList(0, 7);
        limitUplinks();
        keepAsking(kind, 1, 200_000);

        for (int call = 0; call < 60; call++) {
            CompletableFuture<Outcome> small = submit(other, 0);
            pass(2_000);
            assertThat(small.getNow(null)).isInstanceOf(Outcome.Reply.class);
        }

        assertThat(answeredBytes).isGreaterThan(120 * LINK / 4);
    }

    /** The largest pages of all voters would take longer than a question for changes waits. */
    @ParameterizedTest
    @CsvSource({"raft", "pbft"})
    void aListenerGetsABacklogAtTheRateOfItsLink(String protocol) {
        start(protocol, 1);
        ClientGroup client = clients.get(0);
        long before = client.position();
        for (int command = 0; command < 20; command++) {
            CompletableFuture<?> unused = client.submit(command(50_000, 0));
        }
        pass(1_000);
        world.network.limitDownlink(world.machines.client(0), world.nodes.size() * LINK / 4);
        List<Changes.Change> changes = new ArrayList<>();

        client.listen(before, new Changes.Listener() {
            @Override
            public void applied(Changes batch) {
                changes.addAll(batch.changes());
            }

            @Override
            public void gap(long index) {
                failures.add("gap");
            }
        });
        pass(48_000);

        assertThat(changes.size()).isEqualTo(20);
        assertThat(failures).isEmpty();
    }

    private void limitUplinks() {
        world.nodes.forEach(node -> world.network.limitUplink(node.number, LINK));
    }

    private double partOfLinkDuring(int seconds) {
        answeredBytes = 0;
        pass(seconds * 1_000L);
        return (double) answeredBytes / seconds / LINK;
    }

    private void keepAsking(String kind, int outstanding, int answerBytes) {
        for (ClientGroup client : clients) {
            for (int i = 0; i < outstanding; i++) {
                repeat(() -> kind.equals("query") ? client.query(size(answerBytes)) : submit(client, answerBytes));
            }
        }
    }

    private void repeat(Supplier<CompletableFuture<Outcome>> call) {
        CompletableFuture<?> unused = call.get().thenAccept(outcome -> {
            if (outcome instanceof Outcome.Reply reply) {
                answeredBytes += reply.bytes().length();
                repeat(call);
            } else {
                failures.add(outcome instanceof Outcome.Refused refused ? refused.code() : "unknown");
                world.time.after(100 * MILLI, null, Activity.WORKLOAD, () -> repeat(call));
            }
        });
    }

    private CompletableFuture<Outcome> submit(ClientGroup client, int replyBytes) {
        return client.submit(command(0, replyBytes));
    }

    private Bytes command(int padding, int replyBytes) {
        return PaddedCommands.of(++submitted, padding, size(replyBytes));
    }

    private static Bytes size(int answerBytes) {
        return new ByteWriter(4).u32(answerBytes).toBytes();
    }

    private void start(String protocol, int clientCount) {
        boolean raft = protocol.equals("raft");
        SimulationPlan plan = new SimulationPlan(raft ? new RaftFactory() : new PbftFactory());
        plan.nodes = raft ? 3 : 4;
        plan.clients = clientCount;
        plan.faults = Set.of();
        plan.listeners = true;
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
