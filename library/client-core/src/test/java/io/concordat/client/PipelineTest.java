package io.concordat.client;

import static io.concordat.client.ClientFixture.reply;
import static io.concordat.client.ClientFixture.submit;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.config.Limits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** How commands become bundles, and how lost bundles are repeated. */
class PipelineTest {
    private final ClientFixture world = new ClientFixture();
    private final FakeNodes nodes = world.nodes;

    @Test
    void atMostTwoBundlesAreInFlightAndTheNextTakesAllWaitingCommands() {
        ClientSession session = world.openSession();
        submit(session, "a");
        world.settle();
        submit(session, "b");
        submit(session, "c");
        world.settle();
        for (String command : List.of("d", "e", "f")) {
            submit(session, command);
            world.settle();
        }
        assertThat(nodes.arrived)
                .extracting(FakeNodes.Arrived::commands)
                .containsExactly(List.of("a"), List.of("b", "c"));

        nodes.execute(nodes.next());
        world.settle();
        assertThat(nodes.arrived)
                .extracting(FakeNodes.Arrived::commands)
                .containsExactly(List.of("b", "c"), List.of("d", "e", "f"));
    }

    @Test
    void aSecondBundleWaitsIfTheNodeWouldRefuseItForTheBytesOfTheFirst() {
        ClientFixture tight =
                new ClientFixture(7, Limits.DEFAULTS.with(Map.of("bundleBytes", 8_000, "sessionPendingBytes", 9_000)));
        ClientSession session = tight.openSession();
        String large = "x".repeat(7_000);
        for (String command : List.of(large, large, "small")) {
            CompletableFuture<Outcome> unused = submit(session, command);
            tight.settle();
        }
        assertThat(tight.nodes.arrived).hasSize(1);

        tight.nodes.execute(tight.nodes.next());
        tight.settle();
        for (String command : List.of("fits", "y".repeat(7_995))) {
            CompletableFuture<Outcome> unused = submit(session, command);
        }
        tight.settle();
        assertThat(tight.nodes.arrived)
                .extracting(FakeNodes.Arrived::commands)
                .containsExactly(List.of(large), List.of("small"), List.of("fits"));
    }

    @Test
    void commandsFromTheCallbacksOfOneFrameFormOneBundle() {
        ClientSession session = world.openSession();
        for (int i = 0; i < 50; i++) {
            submit(session, "first").thenRun(() -> submit(session, "second"));
        }
        world.settle();
        nodes.execute(nodes.next());
        world.settle();
        assertThat(nodes.next().commands()).hasSize(50).containsOnly("second");
        assertThat(nodes.arrived).isEmpty();
    }

    @Test
    void theCallbackOfTheOnlyCommandSendsTheNextAtOnce() {
        ClientSession session = world.openSession();
        CompletableFuture<Integer> arrivedInCallback = submit(session, "first").thenApply(first -> {
            CompletableFuture<Outcome> unused = submit(session, "second");
            world.runtime.run(Duration.ofMillis(1));
            return nodes.arrived.size();
        });
        world.settle();
        nodes.execute(nodes.next());
        world.settle();
        assertThat(arrivedInCallback).isCompletedWithValue(1);
    }

    @Test
    void commandsAreHeldBackUntilAllCallbacksHaveRun() {
        ClientSession session = world.openSession();
        for (int i = 0; i < 5; i++) {
            submit(session, "first").thenRun(() -> {
                submit(session, "second");
                world.runtime.run(Duration.ofNanos(1_000));
            });
        }
        world.settle();
        nodes.execute(nodes.next());
        world.settle();
        assertThat(nodes.arrived).extracting(a -> a.bundle().count()).containsExactly(5);
    }

    @Test
    void aCallbackMayBlockOnItsOwnCommand() {
        ClientSession session = world.openSession();
        CompletableFuture<Outcome> second = new CompletableFuture<>();
        submit(session, "first").thenRun(() -> {
            submit(session, "second").thenAccept(second::complete);
            world.runtime.run(Duration.ofMillis(3));
            nodes.execute(nodes.next());
            world.runtime.run(Duration.ofMillis(3));
            assertThat(second).isCompletedWithValue(reply("second!"));
        });
        world.settle();
        nodes.execute(nodes.next());
        world.settle();
        assertThat(second).isDone();
    }

    @Test
    void aSlowCallbackMayBlockOnItsOwnCommand() {
        ClientSession session = world.openSession();
        submit(session, "first").thenRun(() -> {
            world.runtime.run(Duration.ofMillis(50));
            submit(session, "second");
            world.runtime.run(Duration.ofMillis(3));
            assertThat(nodes.next().commands()).containsExactly("second");
        });
        world.settle();
        nodes.execute(nodes.next());
        world.settle();
        assertThat(nodes.arrived).isEmpty();
    }

    @Test
    void nothingIsRepeatedWhileTheOtherBundleMayStillBeAnswered() {
        ClientSession session = world.openSession();
        submit(session, "a");
        world.settle();
        submit(session, "b");
        world.settle();
        nodes.refuse(nodes.next(), "BUSY", 0, true);
        world.runtime.run(Duration.ofMillis(200));
        assertThat(nodes.arrived).extracting(FakeNodes.Arrived::commands).containsExactly(List.of("b"));
        nodes.refuse(nodes.next(), "BUSY", 0, true);
        world.runtime.run(Duration.ofMillis(50));
        assertThat(nodes.arrived).extracting(FakeNodes.Arrived::commands).containsExactly(List.of("a", "b"));
    }

    @Test
    void bundlesRespectTheLimits() {
        ClientSession session = world.openSession();
        IntStream.range(0, 1_500).forEach(i -> submit(session, "x"));
        session.submit(Bytes.wrap(new byte[200_000]), ClientFixture.LONG);
        session.submit(Bytes.wrap(new byte[200_000]), ClientFixture.LONG);
        world.settle();
        assertThat(nodes.arrived).extracting(a -> a.bundle().count()).containsExactly(1_000, 501);
        nodes.execute(nodes.next());
        world.settle();
        assertThat(nodes.arrived)
                .as("the link has yet to show that it carries so much")
                .hasSize(1);
        nodes.execute(nodes.next());
        world.settle();
        assertThat(nodes.arrived.get(0).bundle().firstNumber()).isEqualTo(1_502);
        ClientFixture.assertRefused(session.submit(Bytes.wrap(new byte[300_000]), ClientFixture.LONG), "MALFORMED");
    }

    @Test
    void afterALeaderChangeUnansweredCommandsAreRepeatedInOrder() {
        ClientSession session = world.openSession();
        CompletableFuture<Outcome> a = submit(session, "a");
        world.settle();
        CompletableFuture<Outcome> b = submit(session, "b");
        world.settle();
        submit(session, "c");
        FakeNodes.Arrived first = nodes.next();
        nodes.crash(first.node());
        world.runtime.run(Duration.ofMillis(20));

        FakeNodes.Arrived again = nodes.next();
        assertThat(again.node()).isNotEqualTo(first.node());
        assertThat(again.bundle().firstNumber()).isEqualTo(1);
        assertThat(again.commands()).containsExactly("a");
        nodes.execute(again);
        world.settle();
        assertThat(nodes.arrived).extracting(FakeNodes.Arrived::commands).containsExactly(List.of("b"), List.of("c"));
        nodes.execute(nodes.next());
        world.settle();
        assertThat(List.of(a.join(), b.join())).containsExactly(reply("a!"), reply("b!"));
    }

    @Test
    void aHintIsFollowedAtOnceAndTwoWrongOnesCauseNoBusyLoop() {
        ClientSession session = world.openSession();
        submit(session, "a");
        world.settle();
        FakeNodes.Arrived asked = nodes.next();
        int leader = asked.node() % 3 + 1;
        nodes.refuse(asked, "NOT_LEADER", leader, true);
        world.settle();
        assertThat(nodes.arrived).extracting(FakeNodes.Arrived::node).containsExactly(leader);

        int sendings = 0;
        for (int i = 0; i < 1_000; i++) {
            while (!nodes.arrived.isEmpty()) {
                sendings++;
                FakeNodes.Arrived next = nodes.next();
                nodes.refuse(next, "NOT_LEADER", next.node() % 3 + 1, true);
            }
            world.settle();
        }
        assertThat(sendings).isBetween(5, 40);
    }

    @Test
    void X05_afterALostReplyTheCommandIsSentToAnotherNode() {
        ClientSession session = world.openSession();
        CompletableFuture<Outcome> a = session.submit(Bytes.utf8("a"), Duration.ofSeconds(30));
        world.settle();
        FakeNodes.Arrived unanswered = nodes.next();
        nodes.replace(unanswered.node());
        world.runtime.run(Duration.ofMillis(600));
        FakeNodes.Arrived again = nodes.next();
        assertThat(again.node()).isNotEqualTo(unanswered.node());
        assertThat(again.bundle().firstNumber())
                .as("it may have been executed under this number")
                .isEqualTo(unanswered.bundle().firstNumber());
        nodes.execute(again);
        world.settle();
        assertThat(a).isCompletedWithValue(reply("a!"));
    }

    @Test
    void repeatedRepliesCountOnceAndOnlyContiguousOnesAreAcknowledged() {
        ClientSession session = world.openSession();
        List<CompletableFuture<Outcome>> done = new ArrayList<>();
        done.add(submit(session, "a"));
        world.settle();
        done.add(submit(session, "b"));
        world.settle();
        FakeNodes.Arrived first = nodes.next();
        FakeNodes.Arrived second = nodes.next();
        nodes.execute(second);
        nodes.execute(second);
        world.settle();
        assertThat(done.get(1)).isCompletedWithValue(reply("b!"));
        assertThat(done.get(0)).isNotDone();
        submit(session, "c");
        world.settle();
        assertThat(nodes.arrived.get(0).bundle().repliesAcknowledged()).isZero();

        nodes.execute(first);
        nodes.reply(first, 1, List.of("another answer"));
        world.settle();
        assertThat(done.get(0)).isCompletedWithValue(reply("a!"));
        submit(session, "d");
        world.settle();
        assertThat(nodes.arrived.get(1).bundle().repliesAcknowledged()).isEqualTo(2);
    }

    @Test
    void afterAGapTheClientContinuesAtTheFirstUnansweredNumber() {
        ClientSession session = world.openSession();
        submit(session, "a");
        world.settle();
        submit(session, "b");
        world.settle();
        nodes.next();
        FakeNodes.Arrived second = nodes.next();
        nodes.refuse(second, "GAP", 0, false);
        world.runtime.run(Duration.ofMillis(2_300));
        assertThat(nodes.arrived).extracting(FakeNodes.Arrived::commands).containsExactly(List.of("a"), List.of("b"));
    }

    /** The refusal may answer an earlier copy, while the node has taken a later one. */
    @Test
    void aBundleThatMayHaveArrivedIsRepeatedUnchangedAfterAnOverload() {
        ClientSession session = world.openSession();
        CompletableFuture<Outcome> a = submit(session, "a");
        world.settle();
        Bytes first = nodes.next().bundle().encoded();
        world.runtime.run(Duration.ofMillis(2_300));
        nodes.busy(nodes.next(), 50);
        world.settle();
        CompletableFuture<Outcome> b = submit(session, "b");
        world.runtime.run(Duration.ofMillis(300));

        FakeNodes.Arrived again = nodes.next();
        assertThat(again.bundle().encoded()).isEqualTo(first);
        nodes.execute(again);
        nodes.execute(nodes.next());
        world.settle();
        assertThat(List.of(a, b)).allMatch(CompletableFuture::isDone);
    }

    /** A slow member still holds the first copy, and would order any other bundle with these commands too. */
    @Test
    void aBundleThatTimesOutIsRepeatedUnchangedUntilTheGroupIsBusy() {
        ClientSession session = world.openSession();
        CompletableFuture<Outcome> a = submit(session, "a");
        world.settle();
        CompletableFuture<Outcome> b = submit(session, "b");
        world.settle();
        nodes.execute(nodes.next());
        Bytes slow = nodes.next().bundle().encoded();
        world.runtime.run(Duration.ofMillis(1_900));
        nodes.arrived.clear(); // the acknowledgement of "a"
        world.runtime.run(Duration.ofMillis(400));
        CompletableFuture<Outcome> c = submit(session, "c");
        world.settle();

        List<FakeNodes.Arrived> again =
                nodes.arrived.stream().filter(each -> each.bundle().count() > 0).toList();
        assertThat(again).extracting(FakeNodes.Arrived::commands).containsExactly(List.of("b"), List.of("c"));
        assertThat(again.get(0).bundle().encoded()).isEqualTo(slow);

        nodes.arrived.clear();
        again.forEach(each -> nodes.refuse(each, "BUSY", 0, true));
        world.runtime.run(Duration.ofMillis(200));
        FakeNodes.Arrived fresh = nodes.next();
        assertThat(fresh.commands()).containsExactly("b", "c");
        assertThat(fresh.bundle().repliesAcknowledged()).isEqualTo(1);
        nodes.execute(fresh);
        world.settle();
        assertThat(List.of(a, b, c)).allMatch(CompletableFuture::isDone);
    }

    @Test
    void aBundleIsRepeatedUnchangedAfterALostConnection() {
        repeatsUnchangedAfter(first -> first.wire().cut());
    }

    @Test
    void aBundleIsRepeatedUnchangedAfterARefusalThatLeavesItsFateOpen() {
        repeatsUnchangedAfter(first -> nodes.refuse(first, "NO_SPACE", 0, false));
    }

    private void repeatsUnchangedAfter(Consumer<FakeNodes.Arrived> mishap) {
        ClientSession session = world.openSession();
        CompletableFuture<Outcome> a = submit(session, "a");
        world.settle();
        FakeNodes.Arrived first = nodes.next();
        mishap.accept(first);
        world.runtime.run(Duration.ofNanos(FakeNodes.LATENCY));
        CompletableFuture<Outcome> b = submit(session, "b");
        world.runtime.run(Duration.ofMillis(1_500));

        List<FakeNodes.Arrived> again =
                nodes.arrived.stream().filter(each -> each.bundle().count() > 0).toList();
        assertThat(again).extracting(FakeNodes.Arrived::commands).containsExactly(List.of("a"), List.of("b"));
        assertThat(again.get(0).bundle().encoded()).isEqualTo(first.bundle().encoded());
        again.forEach(nodes::execute);
        world.settle();
        assertThat(List.of(a.join(), b.join())).containsExactly(reply("a!"), reply("b!"));
    }

    /** The group has decided the old bundle, so no member waits for it any more. */
    @Test
    void afterAGapTheCommandsFormANewBundle() {
        ClientSession session = world.openSession();
        CompletableFuture<Outcome> a = submit(session, "a");
        world.settle();
        CompletableFuture<Outcome> b = submit(session, "b");
        world.settle();
        nodes.execute(nodes.next());
        nodes.refuse(nodes.next(), "GAP", 0, false);
        world.runtime.run(Duration.ofMillis(200));

        FakeNodes.Arrived again = nodes.next();
        assertThat(again.bundle().repliesAcknowledged()).isEqualTo(1);
        nodes.execute(again);
        world.settle();
        assertThat(List.of(a.join(), b.join())).containsExactly(reply("a!"), reply("b!"));
    }

    @Test
    void theRestOfAPartlyAnsweredBundleIsRepeatedToTheSameNode() {
        ClientSession session = world.openSession();
        List<CompletableFuture<Outcome>> done = several(session, 4);
        world.settle();
        FakeNodes.Arrived all = nodes.next();
        nodes.reply(all, 1, List.of("x", "y"));
        world.runtime.run(Duration.ofMillis(40));
        FakeNodes.Arrived rest = nodes.next();
        assertThat(rest.node()).isEqualTo(all.node());
        assertThat(rest.bundle().firstNumber()).isEqualTo(3);
        assertThat(rest.bundle().repliesAcknowledged()).isEqualTo(2);
        nodes.execute(rest);
        world.settle();
        assertThat(done).allMatch(CompletableFuture::isDone);
    }

    private static List<CompletableFuture<Outcome>> several(ClientSession session, int count) {
        return IntStream.range(0, count).mapToObj(i -> submit(session, "c" + i)).toList();
    }
}
