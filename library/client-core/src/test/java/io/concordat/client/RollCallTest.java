package io.concordat.client;

import static io.concordat.client.ClientFixture.LONG;
import static io.concordat.client.ClientFixture.TTL;
import static io.concordat.client.ClientFixture.submit;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Condition;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.Waiting;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.client.internal.session.SessionListener;
import io.concordat.config.Limits;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Whom a client asks after silence, how often, and whom it believes. */
class RollCallTest {
    private final ClientFixture world = new ClientFixture();
    private final FakeNodes nodes = world.nodes;

    private static final class AtTimes implements SessionListener, Waiting {
        @Override
        public boolean waits() {
            return false;
        }

        @Override
        public void event(long number, Bytes event) {}

        @Override
        public void lost(String code) {}
    }

    @Test
    void anIdleClientAsksNobody() {
        CompletableFuture<?> plain = world.client.openSession(TTL, LONG);
        CompletableFuture<?> atTimes = world.client.openSession(TTL, LONG, new AtTimes());
        world.runtime.run(Duration.ofMinutes(1));
        assertThat(List.of(plain, atTimes)).allMatch(CompletableFuture::isDone);
        assertThat(nodes.rollCalls).isEmpty();
        assertThat(nodes.dialled).hasSize(1);
    }

    @Test
    void allWaitingSessionsTogetherAskTheLeaderOnceASecondWithoutWakingIt() {
        IntStream.range(0, 20).forEach(i -> world.openSession());
        int leader = nodes.dialled.get(0);
        nodes.name(leader, 1, 1, 2, 3);
        world.runtime.run(Duration.ofMillis(5_500));
        assertThat(nodes.rollCalls)
                .hasSize(5)
                .allMatch(call -> call.node() == leader
                        && !FakeNodes.statusRequest(call.frame()).getWakes());
    }

    @Test
    void oneRoundServesAllSessionsAndReads() {
        List<ClientSession> sessions =
                IntStream.range(0, 20).mapToObj(i -> world.openSession()).toList();
        for (ClientSession session : sessions) {
            CompletableFuture<?> unusedOutcome = submit(session, "a");
        }
        CompletableFuture<?> unused = world.client.query(Bytes.EMPTY, LONG);
        world.settle();
        int old = nodes.next().node();
        nodes.arrived.clear();
        nodes.replace(old);

        world.runtime.run(Duration.ofMillis(550));

        assertThat(nodes.rollCalls).extracting(FakeNodes.Arrived::node).containsExactlyInAnyOrder(1, 2, 3);
        assertThat(nodes.rollCalls)
                .allMatch(call -> FakeNodes.statusRequest(call.frame()).getWakes());
        assertThat(nodes.arrived).hasSize(21).allMatch(again -> again.node() == old % 3 + 1);
    }

    @Test
    void aSlowLeaderKeepsItsWorkAndIsAskedRarely() {
        CompletableFuture<?> unused = submit(world.openSession(), "a");
        world.settle();
        int leader = nodes.next().node();
        nodes.name(leader, 1, 1, 2, 3);

        world.runtime.run(Duration.ofMillis(1_900));
        assertThat(nodes.arrived).isEmpty();
        assertThat(nodes.rollCalls).hasSize(6);

        world.runtime.run(Duration.ofMillis(200));
        assertThat(nodes.next().node()).as("the attempt is repeated there").isEqualTo(leader);
    }

    @Test
    void theUnexecutedBatchesOfAFailedMemberAreNoOverload() {
        assertThat(refusalWhileMembersReport(Condition.BEHIND)).contains("overloaded");
        assertThat(refusalWhileMembersReport(Condition.FAILED)).doesNotContain("overloaded");
    }

    @Test
    void aCallerOfMembersThatCatchUpIsToldSo() {
        assertThat(refusalWhileMembersReport(Condition.BEHIND))
                .contains("a member is catching up", "reported behind")
                .doesNotContain("fewer commands", "limits.sessions");
    }

    private static String refusalWhileMembersReport(String condition) {
        ClientFixture silent = new ClientFixture();
        silent.nodes.opens = false;
        silent.nodes.name(1, 1, 1, 2, 3);
        silent.nodes.views.replaceAll((node, view) ->
                view.toBuilder().setCommitIndex(9).putConditions(condition, "").build());
        CompletableFuture<String> refusal =
                silent.client.openSession(TTL, Duration.ofSeconds(5)).handle((session, failure) -> failure.toString());
        silent.runtime.run(Duration.ofSeconds(6));
        assertThat(refusal).isCompleted();
        return refusal.join();
    }

    @Test
    void aDeposedLeaderThatStillAnswersLosesToTheLaterTerm() {
        CompletableFuture<?> unused = submit(world.openSession(), "a");
        world.settle();
        int old = nodes.next().node();
        nodes.name(old, 1, 1, 2, 3);
        nodes.replace(old);

        world.runtime.run(Duration.ofMillis(1_900));

        assertThat(nodes.arrived).extracting(FakeNodes.Arrived::node).containsExactly(old % 3 + 1);
    }

    @Test
    void callsWithShortTimeoutsFindTheNextLeaderToo() {
        ClientSession session = world.openSession();
        int old = nodes.dialled.get(0);
        nodes.replace(old);
        for (int i = 0; i < 3; i++) {
            CompletableFuture<?> unused = world.client.query(Bytes.EMPTY, Duration.ofMillis(50));
            world.runtime.run(Duration.ofMillis(200));
        }
        nodes.arrived.clear();
        CompletableFuture<?> unused = submit(session, "a");
        world.settle();
        assertThat(nodes.next().node()).isEqualTo(old % 3 + 1);
    }

    @Test
    void underPbftNoMemberIsBelievedAndWaitersAskNobody() {
        ClientFixture pbft = new ClientFixture(7, Limits.DEFAULTS, List.of(1, 2, 3, 4), ReplyRule.MATCHING);
        ClientSession session = pbft.openSession();
        pbft.runtime.run(Duration.ofSeconds(3));
        assertThat(pbft.nodes.rollCalls).isEmpty();

        pbft.nodes.name(4, 99, 4);
        CompletableFuture<?> outcome = session.submit(Bytes.utf8("a"), Duration.ofMillis(1_900));
        pbft.runtime.run(Duration.ofMillis(1_950));

        assertThat(pbft.nodes.arrived).extracting(FakeNodes.Arrived::node).containsExactlyInAnyOrder(1, 2, 3, 4);
        assertThat(outcome.join().toString()).doesNotContain("leader");
    }
}
