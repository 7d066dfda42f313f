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
import io.concordat.client.internal.group.ClientGroup;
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

/** Small requests with large answers, on thin links and on long ones. In virtual time. */
@Tag("slow")
class LargeAnswersTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final long LINK = 100_000;
    private static final long FAST_LINK = 1_000_000_000;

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
        // That round, a second timeout, and the longest pause of a client.
        pass(75_000);
        failures.clear();

        assertThat(partOfLinkDuring(30)).isGreaterThan(0.8);
        assertThat(failures).containsOnly("BUSY");
    }

    @Test
    void aRoundTripOfHalfTheTimeoutDoesNotPassForAThinLink() {
        start("raft", 1);
        clients = List.of(connect(0).within(Duration.ofSeconds(1)));
        CompletableFuture<?> unused = submit(clients.get(0), 0);
        roundTrip(500);
        pass(10_000);
        keepAsking("command", 25, 20_000);
        pass(10_000);
        failures.clear();

        assertThat(partOfLinkDuring(10)).isGreaterThan(8);
        assertThat(failures).isEmpty();
    }

    /** Before the burst, the client makes single calls, and perhaps its link was thin or dead for a while. */
    @ParameterizedTest
    @CsvSource({
        "raft, command, 150, nothing", "pbft, command, 150, nothing", "raft, command, 400, nothing",
        "raft, command, 150, thin", "raft, query, 150, thin", "raft, command, 150, stall"
    })
    void aDistantClientWithAShortTimeoutGetsAWholeBurst(String protocol, String kind, int tripMillis, String before) {
        ClientGroup client = startWithShortTimeout(protocol);
        roundTrip(tripMillis);
        if (!before.equals("nothing")) {
            if (before.equals("thin")) {
                limitUplinks();
            } else {
                roundTrip(2_000);
            }
            List<CompletableFuture<Outcome>> late = ask(client, kind, 10);
            pass(3_000);
            assertThat(late).anyMatch(outcome -> !(outcome.getNow(null) instanceof Outcome.Reply));
            limitUplinks(FAST_LINK);
            roundTrip(tripMillis);
        }
        for (int call = 0; call < 8; call++) {
            ask(client, kind, 1);
            pass(600);
        }

        List<CompletableFuture<Outcome>> burst = ask(client, kind, 200);
        pass(1_000);

        assertThat(burst).allMatch(outcome -> outcome.getNow(null) instanceof Outcome.Reply);
    }

    /** With {@code thinBefore}, the client has been limited, and its callers have never stopped since. */
    @ParameterizedTest
    @CsvSource({
        "raft, command, 150, false",
        "pbft, command, 150, false",
        "raft, command, 300, false",
        "raft, command, 150, true",
        "raft, query, 300, true"
    })
    void aRouteThatGrowsLongerCostsOnlyItsRoundTrips(String protocol, String kind, int tripMillis, boolean thinBefore) {
        startWithShortTimeout(protocol);
        roundTrip(20);
        limitUplinks(thinBefore ? LINK : FAST_LINK);
        keepAsking(kind, 30, 10_000);
        pass(thinBefore ? 6_000 : 500);
        limitUplinks(FAST_LINK);
        pass(2_000);

        roundTrip(tripMillis);
        pass(2_000);
        failures.clear();

        // With two bundles in flight, a call can wait half a trip before it leaves.
        double ofEachRoundTrip = 30 * 10_000 * 1_000.0 / tripMillis / LINK;
        assertThat(partOfLinkDuring(3)).isGreaterThan(0.6 * ofEachRoundTrip);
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

        assertThat(partOfLinkDuring(60)).isGreaterThan(0.8);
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
        limitUplinks(LINK);
    }

    private void limitUplinks(long bytesPerSecond) {
        world.nodes.forEach(node -> world.network.limitUplink(node.number, bytesPerSecond));
    }

    /** Sets the round-trip time of the first client. */
    private void roundTrip(int millis) {
        int machine = world.machines.client(0);
        for (SimulatedNode node : world.nodes) {
            world.network.link(node.number, machine).distance(millis * MILLI / 2, 0);
            world.network.link(machine, node.number).distance(millis * MILLI / 2, 0);
        }
    }

    private ClientGroup startWithShortTimeout(String protocol) {
        start(protocol, 1);
        clients = List.of(clients.get(0).within(Duration.ofMillis(500)));
        return clients.get(0);
    }

    private List<CompletableFuture<Outcome>> ask(ClientGroup client, String kind, int calls) {
        return IntStream.range(0, calls)
                .mapToObj(call -> call(client, kind, 20_000))
                .toList();
    }

    private CompletableFuture<Outcome> call(ClientGroup client, String kind, int answerBytes) {
        return kind.equals("query") ? client.query(size(answerBytes)) : submit(client, answerBytes);
    }

    private double partOfLinkDuring(int seconds) {
        answeredBytes = 0;
        pass(seconds * 1_000L);
        return (double) answeredBytes / seconds / LINK;
    }

    private void keepAsking(String kind, int outstanding, int answerBytes) {
        for (ClientGroup client : clients) {
            for (int i = 0; i < outstanding; i++) {
                repeat(() -> call(client, kind, answerBytes));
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
