package io.concordat.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.concordat.api.Outcome;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.client.internal.change.Administration;
import io.concordat.config.Limits;
import io.concordat.error.ErrorCode;
import io.concordat.transport.Frame;
import io.concordat.transport.internal.QueryFrames;
import io.concordat.transport.wire.ClientWire;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Queries and status requests change nothing, so they are repeated until they are answered. */
class QueryAndStatusTest {
    private final ClientFixture world = new ClientFixture();
    private final FakeNodes nodes = world.nodes;

    @Test
    void X7_endingSessionsIsRepeatedWithANewerLogIndex() throws Exception {
        nodes.opens = false;
        CompletableFuture<Integer> ended =
                Administration.through(world.client).endSessions(Bytes.wrap(new byte[32]), ClientFixture.LONG);
        world.settle();
        ended(nodes.next(), 0, 77);
        world.settle();
        FakeNodes.Arrived second = nodes.next();
        assertThat(new ByteReader(second.bundle().payload()).u64()).isEqualTo(77);
        ended(second, 3, 0);
        world.settle();
        assertThat(ended).isCompletedWithValue(3);
    }

    private static void ended(FakeNodes.Arrived asked, int sessions, long newerIndex) {
        Bytes header = Bytes.wrap(ClientWire.Replies.newBuilder()
                .setSession(ByteString.copyFrom(asked.bundle().session().toArray()))
                .setKind(asked.bundle().kind().ordinal())
                .build()
                .toByteArray());
        Bytes result = new ByteWriter(12).u32(sessions).u64(newerIndex).toBytes();
        asked.wire().say(Frame.of(Frame.Kind.REPLIES, 0, header, result));
    }

    @Test
    void aCallbackThatBlocksHoldsUpOtherAnswersAndNewQueriesOnlyBriefly() throws Exception {
        whileFirstOfTwoCallbacksBlocks(second -> {
            CompletableFuture<Outcome> unused = world.client.query(Bytes.utf8("next"), ClientFixture.LONG);
            world.runtime.run(Duration.ofMillis(5));
            assertThat(second).isCompletedWithValue(ClientFixture.reply("b"));
            assertThat(nodes.next().frame().joinedPayload()).isEqualTo(Bytes.utf8("next"));
        });
    }

    @Test
    void aClosedClientEndsItsQueriesWithoutATimerWhileACallbackBlocks() throws Exception {
        whileFirstOfTwoCallbacksBlocks(second -> {
            CompletableFuture<Outcome> held = world.client.query(Bytes.utf8("held"), ClientFixture.LONG);
            world.client.close();
            world.runtime.run(Duration.ZERO);
            CompletableFuture<Outcome> late = world.client.query(Bytes.utf8("late"), ClientFixture.LONG);
            world.runtime.run(Duration.ZERO);
            assertThat(second).isCompletedWithValue(ClientFixture.reply("b"));
            ClientFixture.assertRefused(held, "NO_QUORUM");
            ClientFixture.assertRefused(late, "NO_QUORUM");
        });
    }

    @Test
    void aThreadThatWaitsGetsItsAnswerWhileAnEarlierCallbackBlocks() throws Exception {
        CompletableFuture<Outcome> first = world.client.query(Bytes.utf8("a"), ClientFixture.LONG);
        CompletableFuture<Outcome> second = world.client.query(Bytes.utf8("b"), ClientFixture.LONG);
        CompletableFuture<Outcome> got = new CompletableFuture<>();
        Thread waiter = new Thread(() -> got.complete(second.join()));
        waiter.setDaemon(true);
        waiter.start();
        while (waiter.getState() != Thread.State.WAITING) {
            Thread.onSpinWait();
        }
        CompletableFuture<Outcome> seen =
                first.thenApply(any -> got.orTimeout(1, TimeUnit.MINUTES).join());
        world.settle();
        echo(nodes.next());
        world.settle();
        assertThat(seen).isCompletedWithValue(ClientFixture.reply("b"));
    }

    @Test
    void smallQueriesShareAFrame() throws Exception {
        List<String> queries = List.of("a", "b", "c".repeat(20_000), "d", "e");
        List<CompletableFuture<Outcome>> outcomes =
                queries.stream().map(this::ask).toList();
        world.settle();
        List<Integer> counts = new ArrayList<>();
        while (!nodes.arrived.isEmpty()) {
            counts.add(echo(nodes.next()));
        }
        world.settle();
        assertThat(counts).containsExactly(2, 1, 2);
        assertThat(outcomes.stream().map(outcome -> outcome.getNow(null)))
                .containsExactlyElementsOf(
                        queries.stream().map(ClientFixture::reply).toList());
    }

    private CompletableFuture<Outcome> ask(String query) {
        return world.client.query(Bytes.utf8(query), ClientFixture.LONG);
    }

    /** Answers each query with itself, in one frame, and returns their number. */
    private static int echo(FakeNodes.Arrived asked) throws Exception {
        List<QueryFrames.Answer> answers = QueryFrames.questions(asked.frame()).stream()
                .map(each -> new QueryFrames.Answer(each.header().getId(), each.query()))
                .toList();
        boolean shared = answers.size() > 1;
        Bytes header = Protobuf.encode(
                ClientWire.QueryReply.newBuilder().setId(answers.get(0).id()).setShared(shared));
        asked.wire()
                .say(Frame.of(
                        Frame.Kind.QUERY_REPLY,
                        0,
                        header,
                        shared ? QueryFrames.encode(answers, 0) : answers.get(0).bytes()));
        return answers.size();
    }

    /** Both answers arrive together. {@code meanwhile} runs inside the first callback, and gets the second future. */
    private void whileFirstOfTwoCallbacksBlocks(Consumer<CompletableFuture<Outcome>> meanwhile) throws Exception {
        CompletableFuture<Outcome> first = world.client.query(Bytes.utf8("a"), ClientFixture.LONG);
        CompletableFuture<Outcome> second = world.client.query(Bytes.utf8("b"), ClientFixture.LONG);
        CompletableFuture<Void> checked = first.thenRun(() -> {
            assertThat(second).isNotDone();
            meanwhile.accept(second);
        });
        world.settle();
        echo(nodes.next());
        world.settle();
        checked.get(0, TimeUnit.SECONDS);
    }

    @Test
    void aQueryFollowsTheLeaderAndSurvivesItsLoss() throws Exception {
        CompletableFuture<Outcome> answer = world.client.query(Bytes.utf8("q"), ClientFixture.LONG);
        world.settle();
        FakeNodes.Arrived first = nodes.next();
        int hinted = first.node() % 3 + 1;
        say(first, "NOT_LEADER", hinted, "");
        world.settle();
        FakeNodes.Arrived second = nodes.next();
        assertThat(second.node()).isEqualTo(hinted);
        nodes.crash(hinted);
        world.runtime.run(Duration.ofMillis(50));
        FakeNodes.Arrived third = nodes.next();
        assertThat(third.node()).isNotEqualTo(hinted);
        assertThat(third.frame().joinedPayload()).isEqualTo(Bytes.utf8("q"));
        say(third, "", 0, "42");
        world.settle();
        assertThat(answer).isCompletedWithValue(ClientFixture.reply("42"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"down", "silent", "NOT_READY", "BUSY"})
    void theLeaderAnswersWhatAFollowerCannot(String trouble) throws Exception {
        CompletableFuture<Outcome> unused = world.client.query(Bytes.utf8("q"), ClientFixture.LONG);
        world.settle();
        FakeNodes.Arrived atLeader = nodes.next();
        say(atLeader, "", 0, "41");
        int follower = atLeader.node() % 3 + 1;

        CompletableFuture<Outcome> answer = world.client.query(Bytes.utf8("q"), follower, ClientFixture.LONG);
        world.settle();
        FakeNodes.Arrived first = nodes.next();
        assertThat(first.node()).isEqualTo(follower);
        switch (trouble) {
            case "down" -> nodes.crash(follower);
            case "silent" -> world.runtime.run(ClientFixture.LONG.dividedBy(2));
            default -> say(first, trouble, 0, "");
        }
        world.settle();
        assertThat(nodes.arrived).extracting(FakeNodes.Arrived::node).containsExactly(atLeader.node());
        say(nodes.next(), "", 0, "42");
        world.settle();
        assertThat(answer).isCompletedWithValue(ClientFixture.reply("42"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void aBurstOfQueriesNeverOverfillsItsConnection(int node) throws Exception {
        List<CompletableFuture<Outcome>> answers = burst(node);
        while (!nodes.arrived.isEmpty()) {
            assertThat(nodes.arrived.stream()
                            .mapToInt(each -> each.frame().length())
                            .sum())
                    .isLessThan(Limits.DEFAULTS.connectionOutboundBytes());
            say(nodes.next(), "", 0, "42");
            world.settle();
        }
        assertThat(answers).allSatisfy(answer -> assertThat(answer).isCompletedWithValue(ClientFixture.reply("42")));
    }

    @Test
    void cancelledQueriesMakeRoomForOthers() {
        List<CompletableFuture<Outcome>> answers = burst(0);
        answers.subList(0, nodes.arrived.size()).forEach(answer -> answer.cancel(false));
        nodes.arrived.clear();
        world.settle();
        assertThat(nodes.arrived).isNotEmpty();
    }

    private List<CompletableFuture<Outcome>> burst(int node) {
        Bytes query = Bytes.wrap(new byte[200_000]);
        List<CompletableFuture<Outcome>> answers = Stream.generate(
                        () -> world.client.query(query, node, ClientFixture.LONG))
                .limit(100)
                .toList();
        world.settle();
        return answers;
    }

    @Test
    void aBusyLeaderIsAskedAgainLater() throws Exception {
        CompletableFuture<Outcome> answer = world.client.query(Bytes.utf8("q"), ClientFixture.LONG);
        world.settle();
        FakeNodes.Arrived first = nodes.next();
        say(first, "BUSY", 0, "");
        world.runtime.run(Duration.ofMillis(2));
        assertThat(nodes.arrived).as("not at once").isEmpty();
        world.runtime.run(Duration.ofMillis(50));
        FakeNodes.Arrived second = nodes.next();
        assertThat(second.node()).isEqualTo(first.node());
        say(second, "", 0, "42");
        world.settle();
        assertThat(answer).isCompletedWithValue(ClientFixture.reply("42"));
    }

    @Test
    void aQueryThatMetOnlyBusyNodesIsRefusedWithBusy() throws Exception {
        CompletableFuture<Outcome> answer = world.client.query(Bytes.utf8("q"), Duration.ofMillis(300));
        for (int i = 0; i < 310; i++) {
            world.runtime.run(Duration.ofMillis(1));
            while (!nodes.arrived.isEmpty()) {
                say(nodes.next(), "BUSY", 0, "");
            }
        }
        ClientFixture.assertRefused(answer, "BUSY");
    }

    @Test
    void aQueryCarriesItsTimeout() throws Exception {
        world.client.query(Bytes.utf8("q"), Duration.ofMillis(300));
        world.settle();
        ClientWire.Query header =
                ClientWire.Query.parseFrom(nodes.next().frame().header().toArray());
        assertThat(header.getTimeoutMillis()).isBetween(250, 300);
    }

    @Test
    void anUnansweredQueryEndsAtItsDeadline() {
        CompletableFuture<Outcome> asked = world.client.query(Bytes.utf8("q"), Duration.ofMillis(300));
        world.runtime.run(Duration.ofMillis(302));
        ClientFixture.assertUnknown(asked);
        nodes.crash(nodes.next().node());
        nodes.down.addAll(java.util.List.of(1, 2, 3));
        world.runtime.run(Duration.ofMillis(50));
        CompletableFuture<Outcome> unasked = world.client.query(Bytes.utf8("q"), Duration.ofMillis(300));
        world.runtime.run(Duration.ofMillis(302));
        ClientFixture.assertRefused(unasked, "NO_QUORUM");
    }

    @Test
    void statusComesFromTheGivenNodeOrFailsAtOnce() throws Exception {
        CompletableFuture<StatusReply> up = world.client.status(2, 7, Duration.ofSeconds(1), ClientFixture.LONG);
        world.settle();
        FakeNodes.Arrived asked = nodes.next();
        ClientWire.StatusRequest request =
                ClientWire.StatusRequest.parseFrom(asked.frame().header().toArray());
        assertThat(asked.node()).isEqualTo(2);
        assertThat(request.getAtIndex()).isEqualTo(7);
        asked.wire()
                .say(Frame.of(
                        Frame.Kind.STATUS_REPLY,
                        0,
                        Bytes.wrap(ClientWire.StatusReply.newBuilder()
                                .setId(request.getId())
                                .setNode(2)
                                .setRole("leader")
                                .setCommitIndex(9)
                                .build()
                                .toByteArray()),
                        Bytes.EMPTY));
        nodes.down.add(3);
        CompletableFuture<StatusReply> down = world.client.status(3, 0, ClientFixture.LONG);
        world.settle();
        assertThat(up.join().getRole()).isEqualTo("leader");
        assertThat(up.join().getCommitIndex()).isEqualTo(9);
        assertThat(down).isCompletedExceptionally();
        down.exceptionally(e -> {
            Throwable cause = e instanceof ClientException ? e : e.getCause();
            assertThat(((ClientException) cause).code()).isEqualTo(ErrorCode.CONNECTION_LOST);
            return null;
        });
    }

    private static void say(FakeNodes.Arrived to, String error, int leader, String answer) throws Exception {
        long id = ClientWire.Query.parseFrom(to.frame().header().toArray()).getId();
        to.wire()
                .say(Frame.of(
                        Frame.Kind.QUERY_REPLY,
                        0,
                        Bytes.wrap(ClientWire.QueryReply.newBuilder()
                                .setId(id)
                                .setError(error)
                                .setLeader(leader)
                                .build()
                                .toByteArray()),
                        Bytes.utf8(answer)));
    }
}
