package io.concordat.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.config.Limits;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A session keeps as many commands in flight as the members name. */
class SessionShareTest {
    @ParameterizedTest
    @CsvSource({"1, 0", "4, 0", "1, 1000000", "4, 1000000", "4, -1"})
    void underPbftNoSingleMemberSetsTheShare(int liar, int claimed) {
        ClientFixture world = new ClientFixture(7, Limits.DEFAULTS, List.of(1, 2, 3, 4), ReplyRule.MATCHING);
        world.nodes.shares.putAll(Map.of(1, 10, 2, 10, 3, 10, 4, 10));
        world.nodes.shares.put(liar, claimed);
        ClientSession session = world.openSession();
        List<CompletableFuture<Outcome>> first = submit(session, 1);
        world.settle();
        while (!world.nodes.arrived.isEmpty()) {
            world.nodes.execute(world.nodes.next());
        }
        world.settle();
        assertThat(first).allMatch(CompletableFuture::isDone);

        List<CompletableFuture<Outcome>> unused = submit(session, 100);
        world.settle();

        assertThat(world.nodes.arrived)
                .filteredOn(arrived -> arrived.node() == 2)
                .extracting(arrived -> arrived.bundle().count())
                .containsExactly(5, 5);
    }

    @Test
    void aColdLoopSucceedsWholeAlthoughTheFirstAnswersAreSlow() {
        ClientFixture world = new ClientFixture();
        world.nodes.shares.putAll(Map.of(1, 4, 2, 4, 3, 4));
        List<CompletableFuture<Outcome>> outcomes = submit(world.openSession(), 100_000);
        for (int slow = 0; slow < 6; slow++) {
            world.runtime.run(Duration.ofMillis(500));
            world.nodes.execute(world.nodes.next());
        }

        world.nodes.shares.replaceAll((node, share) -> 100_000);
        while (!world.nodes.arrived.isEmpty()) {
            world.nodes.execute(world.nodes.next());
            world.runtime.run(Duration.ofMillis(50));
        }

        assertThat(outcomes.stream()
                        .filter(outcome -> outcome.getNow(null) instanceof Outcome.Reply)
                        .count())
                .isEqualTo(100_000);
    }

    @ParameterizedTest
    @CsvSource({"1, 20000, false", "2, 20000, true", "2, 100, false"})
    void aBacklogThatTwoMembersNameMakesASessionOfLargeCommandsPause(int members, int bytes, boolean pauses) {
        ClientFixture world = new ClientFixture(7, Limits.DEFAULTS, List.of(1, 2, 3, 4), ReplyRule.MATCHING);
        world.nodes.shares.putAll(Map.of(1, 0, 2, 0, 3, 0, 4, 0));
        ClientSession session = world.openSession();
        IntStream.rangeClosed(1, members).forEach(node -> world.nodes.backlogMillis.put(node, 20_000));

        answerAfter(world, 100, List.of(session.submit(Bytes.wrap(new byte[bytes]), Duration.ofSeconds(10))));

        assertThat(millisUntilItSends(world, session) > 1_000).isEqualTo(pauses);
    }

    @Test
    void oneOfTheFirstTwoMembersThatAnswerCannotMakeASessionPause() {
        ClientFixture world = new ClientFixture(7, Limits.DEFAULTS, List.of(1, 2, 3, 4), ReplyRule.MATCHING);
        world.nodes.down.addAll(List.of(3, 4));
        world.nodes.shares.putAll(Map.of(1, 0, 2, 10));
        world.nodes.backlogMillis.put(1, Integer.MAX_VALUE);
        ClientSession session = world.openSession();

        answerAfter(world, 100, List.of(session.submit(Bytes.wrap(new byte[20_000]), Duration.ofSeconds(10))));

        assertThat(millisUntilItSends(world, session)).isLessThan(100);
    }

    /** A group that has just stalled names no share, as if it were crowded. */
    @Test
    void oneStallAfterASlowAnswerIsNoReasonToPause() {
        ClientFixture world = new ClientFixture();
        world.nodes.shares.putAll(Map.of(1, 0, 2, 0, 3, 0));
        ClientSession session = world.openSession();
        answerAfter(world, 500, submit(session, 1));
        answerAfter(world, 9_000, submit(session, 1));

        assertThat(millisUntilItSends(world, session)).isLessThan(100);
    }

    /** Answers that take 0.8 s more than half of the timeout call for a pause of 0.4 to 1.2 s. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aPauseInACrowdGrowsOnceForEachRoundTrip(int commands) {
        for (int seed = 1; seed <= 10; seed++) {
            ClientFixture world = new ClientFixture(seed, Limits.DEFAULTS);
            world.nodes.shares.putAll(Map.of(1, 4, 2, 4, 3, 4));
            ClientSession session = world.openSession();
            answerAfter(world, 1_800, submit(session, 1, Duration.ofSeconds(2)));
            world.nodes.shares.replaceAll((node, share) -> 0);
            answerAfter(world, 1_800, submit(session, commands, Duration.ofSeconds(2)));

            assertThat(millisUntilItSends(world, session)).isBetween(390, 1_220);
        }
    }

    private static void answerAfter(ClientFixture world, int millis, List<CompletableFuture<Outcome>> outcomes) {
        world.runtime.run(Duration.ofMillis(millis));
        while (!world.nodes.arrived.isEmpty()) {
            world.nodes.execute(world.nodes.next());
        }
        world.settle();
        assertThat(outcomes).allMatch(outcome -> outcome.getNow(null) instanceof Outcome.Reply);
    }

    private static int millisUntilItSends(ClientFixture world, ClientSession session) {
        CompletableFuture<Outcome> outcome = submit(session, 1).get(0);
        int millis = 0;
        while (!outcome.isDone()
                && world.nodes.arrived.stream().noneMatch(each -> each.bundle().count() > 0)) {
            world.runtime.run(Duration.ofMillis(10));
            millis += 10;
        }
        return millis;
    }

    private static List<CompletableFuture<Outcome>> submit(ClientSession session, int commands) {
        return submit(session, commands, Duration.ofSeconds(10));
    }

    private static List<CompletableFuture<Outcome>> submit(ClientSession session, int commands, Duration timeout) {
        return Stream.generate(() -> session.submit(Bytes.utf8("x"), timeout))
                .limit(commands)
                .toList();
    }
}
