package io.concordat.client;

import static io.concordat.client.ClientFixture.LONG;
import static io.concordat.client.ClientFixture.assertRefused;
import static io.concordat.client.ClientFixture.reply;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.client.FakeNodes.Arrived;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.config.Limits;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import io.concordat.transport.Frame;
import io.concordat.transport.internal.QueryFrames;
import io.concordat.transport.wire.ClientWire;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Reads under PBFT. The fake nodes answer an ordered read by themselves, with no bytes. */
class UnorderedReadsTest {
    private static final Outcome FROM_THE_LOG = reply("");

    private ClientFixture world = connected(4, Limits.DEFAULTS);

    private static ClientFixture connected(int voters, Limits limits) {
        ClientFixture world = new ClientFixture(
                7, limits, IntStream.rangeClosed(1, voters).boxed().toList(), ReplyRule.MATCHING);
        CompletableFuture<Outcome> first = world.client.query(Bytes.utf8("q"), LONG);
        world.settle();
        assertThat(first).isCompletedWithValue(FROM_THE_LOG);
        return world;
    }

    @Test
    void threeEqualAnswersOfFourAreTheResult() {
        CompletableFuture<Outcome> read = read();
        answer(1, "new");
        answer(2, "false");
        answer(3, "new");
        assertThat(read).isNotDone();

        answer(4, "new");

        assertThat(read).isCompletedWithValue(reply("new"));
    }

    @Test
    void thePositionLiesBetweenThoseOfCorrectVoters() {
        CompletableFuture<Outcome> read = read();
        long[] claims = {40, 42, Long.MAX_VALUE};
        for (int node = 1; node <= claims.length; node++) {
            say(node, ClientWire.QueryReply.newBuilder().setId(id(asked(node))).setIndex(claims[node - 1]), "new");
        }
        assertThat(read).isCompletedWithValue(reply("new"));
        assertThat(new ClientGroup("g", world.client, LONG, LONG).position()).isEqualTo(42);
    }

    @Test
    void aVoterCountsOnce() {
        CompletableFuture<Outcome> read = read();
        answer(1, "old");
        answer(2, "old");
        answer(2, "old");

        assertThat(read).isNotDone();
    }

    @Test
    void fiveVotersNeedFourEqualAnswers() {
        world = connected(5, Limits.DEFAULTS);
        CompletableFuture<Outcome> read = read();
        List.of(1, 2, 3).forEach(node -> answer(node, "new"));
        assertThat(read).isNotDone();

        answer(5, "new");

        assertThat(read).isCompletedWithValue(reply("new"));
    }

    @Test
    void answersThatCannotAgreeMakeTheReadOrderedAtOnce() {
        CompletableFuture<Outcome> read = read();
        answer(1, "a");
        answer(2, "b");
        answer(3, "c");

        assertThat(read).isCompletedWithValue(FROM_THE_LOG);
    }

    @Test
    void answersFromTheStateDoNotCountForTheOrderedRead() {
        world.nodes.opens = false;
        CompletableFuture<Outcome> read = read();
        long id = id(asked(1));
        world.runtime.run(Duration.ofMillis(250));
        assertThat(world.nodes.arrived).anyMatch(what -> what.frame().kind() == Frame.Kind.BUNDLE);

        for (long guess = id; guess <= id + 1; guess++) {
            say(1, ClientWire.QueryReply.newBuilder().setId(guess), "old");
            say(2, ClientWire.QueryReply.newBuilder().setId(guess), "old");
        }

        assertThat(read).isNotDone();
    }

    @Test
    void aSilentVoterIsWaitedForBrieflyAndOnlyOnce() {
        CompletableFuture<Outcome> first = readThatNodeFourDecides();
        assertThat(first).isNotDone();
        world.runtime.run(Duration.ofMillis(10));
        assertThat(first).isCompletedWithValue(FROM_THE_LOG);

        assertThat(readThatNodeFourDecides()).isCompletedWithValue(FROM_THE_LOG);

        answer(4, "late");
        CompletableFuture<Outcome> third = readThatNodeFourDecides();
        answer(4, "new");
        assertThat(third).isCompletedWithValue(reply("new"));
    }

    private CompletableFuture<Outcome> readThatNodeFourDecides() {
        CompletableFuture<Outcome> read = read();
        answer(1, "new");
        answer(2, "new");
        answer(3, "old");
        return read;
    }

    @Test
    void aReadIsNotOrderedWhileItsAnswersArrive() {
        CompletableFuture<Outcome> read = read();
        world.nodes.inTransit.addAll(List.of(1, 2));
        world.runtime.run(LONG.minusMillis(100));
        List.of(1, 2, 3).forEach(node -> answer(node, "long"));

        assertThat(read).isCompletedWithValue(reply("long"));
    }

    @Test
    void answersThatNeverEndDoNotOutlastTheTimeout() {
        CompletableFuture<Outcome> read = read();
        world.nodes.inTransit.addAll(List.of(1, 2));
        world.runtime.run(LONG);

        assertThat(read)
                .isCompletedWithValueMatching(outcome -> outcome.toString().contains("slow link"));
    }

    @Test
    void oneVoterThatTricklesDelaysTheOrderedReadByLessThanAnAttempt() {
        CompletableFuture<Outcome> read = read();
        world.nodes.inTransit.add(4);
        world.runtime.run(Duration.ofSeconds(1));
        assertThat(read).isNotDone();
        world.runtime.run(Duration.ofSeconds(1));

        assertThat(read).isCompletedWithValue(FROM_THE_LOG);
    }

    @Test
    void aLostConnectionIsNotWaitedFor() {
        CompletableFuture<Outcome> read = readThatNodeFourDecides();

        world.nodes.crash(4);
        world.settle();

        assertThat(read).isCompletedWithValue(FROM_THE_LOG);
    }

    @Test
    void nodesOfAnOlderReleaseDelayOneReadAndAreUsedAfterTheirUpgrade() {
        CompletableFuture<Outcome> first = read();
        for (int node = 1; node <= 4; node++) {
            say(node, ClientWire.QueryReply.newBuilder().setId(id(asked(node))).setError("NOT_LEADER"), "");
        }
        assertThat(first).isCompletedWithValue(FROM_THE_LOG);
        assertThat(read()).isCompletedWithValue(FROM_THE_LOG);
        assertThat(read()).isCompletedWithValue(FROM_THE_LOG);
        assertThat(world.nodes.arrived).as("not each read asks again").isEmpty();

        world.runtime.run(Duration.ofMillis(300));
        assertThat(read()).isCompletedWithValue(FROM_THE_LOG);
        List.of(1, 2, 3).forEach(node -> answer(node, "new"));
        CompletableFuture<Outcome> later = read();
        List.of(1, 2, 3).forEach(node -> answer(node, "new"));
        assertThat(later).isCompletedWithValue(reply("new"));
    }

    @Test
    void answersOfAnotherEpochDoNotCount() {
        CompletableFuture<Outcome> read = read();
        for (int node = 1; node <= 3; node++) {
            say(node, ClientWire.QueryReply.newBuilder().setId(id(asked(node))).setEpoch(1), "other");
        }

        assertThat(read).isCompletedWithValue(FROM_THE_LOG);
    }

    @Test
    void oneReadASecondIsOrderedSoThatClusterTimeAdvances() {
        world.runtime.run(Duration.ofSeconds(1));

        assertThat(read()).isCompletedWithValue(FROM_THE_LOG);
        assertThat(read()).isNotDone();
    }

    @Test
    void theyCountTowardsTheLimitOfPendingReadsAndEndWithTheClient() {
        world = connected(4, Limits.DEFAULTS.with(Map.of("pendingReads", 2)));
        List<CompletableFuture<Outcome>> open = List.of(read(), read());
        assertRefused(read(), "BUSY");

        world.client.close();
        world.settle();

        open.forEach(read -> assertRefused(read, "NO_QUORUM"));
    }

    @Test
    void oneVoterCannotHoldReadsBackWithALargeAnswer() throws MalformedException {
        sentOfBurst(1);
        answer(4, "x".repeat(3_000_000));

        assertThat(sentOfBurst(10)).isEqualTo(10);
    }

    @Test
    void aLargeAnswerOfTwoVotersHoldsReadsBack() throws MalformedException {
        sentOfBurst(1);
        List.of(3, 4).forEach(node -> answer(node, "x".repeat(1_000_000)));

        assertThat(sentOfBurst(10)).isEqualTo(3);
    }

    private long sentOfBurst(int reads) throws MalformedException {
        world.nodes.arrived.clear();
        for (int i = 0; i < reads; i++) {
            CompletableFuture<Outcome> unused = world.client.query(Bytes.utf8("q"), LONG);
        }
        world.settle();
        long sent = 0;
        for (FakeNodes.Arrived what : world.nodes.arrived) {
            sent += what.node() == 1 ? QueryFrames.questions(what.frame()).size() : 0;
        }
        return sent;
    }

    private CompletableFuture<Outcome> read() {
        world.nodes.arrived.clear();
        CompletableFuture<Outcome> read = world.client.query(Bytes.utf8("q"), LONG);
        world.settle();
        return read;
    }

    private void answer(int node, String answer) {
        say(node, ClientWire.QueryReply.newBuilder().setId(id(asked(node))), answer);
    }

    private void say(int node, ClientWire.QueryReply.Builder header, String answer) {
        asked(node).wire().say(Frame.of(Frame.Kind.QUERY_REPLY, 0, Protobuf.encode(header), Bytes.utf8(answer)));
        world.settle();
    }

    private Arrived asked(int node) {
        return world.nodes.arrived.stream()
                .filter(what -> what.node() == node && what.frame().kind() == Frame.Kind.QUERY)
                .findFirst()
                .orElseThrow();
    }

    private static long id(Arrived query) {
        try {
            return Protobuf.decode(ClientWire.Query.parser(), query.frame().header())
                    .getId();
        } catch (MalformedException e) {
            throw new AssertionError(e);
        }
    }
}
