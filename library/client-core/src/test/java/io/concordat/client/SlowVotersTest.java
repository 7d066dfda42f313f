package io.concordat.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.internal.KeyEndings;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.client.internal.change.ChangeRequests;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** An administrator's call has its whole timeout for the voters that it needs. Two of four are slow. */
class SlowVotersTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<Integer> SLOW = List.of(3, 4);

    private ChangingNodes nodes;
    private ClusterChanges changes;

    static Stream<Arguments> calls() {
        return Stream.of("plan", "list", "approve", "repeat", "withdraw", "versions", "rotate")
                .flatMap(call -> Stream.of(Arguments.of("raft", call), Arguments.of("pbft", call)));
    }

    /** Another administrator has approved a change. */
    private void start(String protocol) {
        nodes = new ChangingNodes(protocol, 4);
        EnrolledClient other =
                new EnrolledClient("other", ChangingNodes.member(101, true).key(), true);
        nodes.handOver(next -> next.withRevision(Revisions.NEWEST)
                .withClients(List.of(next.clients().get(0), other))
                .withSetting(Threshold.KEY, "2"));
        Configuration rekeyed = nodes.present
                .next()
                .withMember(ChangingNodes.member(4, true)
                        .withKey(ChangingNodes.member(54, true).key()));
        nodes.pending = KeyEndings.recorded(nodes.present, rekeyed).after(nodes.present);
        nodes.approvals.put(other.key(), nodes.pending.digest());
        changes = ChangeRequests.through(nodes.client());
    }

    private CompletableFuture<?> begin(String call) {
        return switch (call) {
            case "plan" -> changes.planUpgrade(TIMEOUT);
            case "list" ->
                changes.pendingChanges(TIMEOUT)
                        .thenAccept(all -> assertThat(all).hasSize(1));
            case "approve" -> changes.approve(nodes.pending.digest(), TIMEOUT);
            case "repeat" -> changes.change(next -> next.withRoster(nodes.pending.roster()), TIMEOUT);
            case "withdraw" -> changes.withdrawApproval(TIMEOUT);
            case "versions" -> changes.versions(4, TIMEOUT);
            default -> changes.rotateKey(4, TIMEOUT);
        };
    }

    private void finish(CompletableFuture<?> call, int seconds) {
        for (int second = 0; second < seconds && !call.isDone(); second++) {
            nodes.run(Duration.ofSeconds(1));
        }
        assertThat(call).isDone();
        call.join();
    }

    private void stall(List<Integer> voters, int seconds) {
        voters.forEach(node -> nodes.node(node).silent = true);
        nodes.run(Duration.ofSeconds(seconds));
        voters.forEach(node -> nodes.node(node).silent = false);
    }

    @ParameterizedTest
    @MethodSource("calls")
    void votersThatStallForMostOfTheTimeoutAreAwaited(String protocol, String call) {
        start(protocol);
        CompletableFuture<?> result = begin(call);
        stall(SLOW, 45);
        finish(result, 15);
    }

    @ParameterizedTest
    @MethodSource("calls")
    void votersWhoseEveryHandshakeAndAnswerTakesThreeSecondsAreAwaited(String protocol, String call) {
        start(protocol);
        SLOW.forEach(node -> nodes.network.delayNanos.put(node, 3_000_000_000L));
        finish(begin(call), 61);
    }

    @ParameterizedTest
    @MethodSource("calls")
    void votersThatAreDownAreNotAwaited(String protocol, String call) {
        start(protocol);
        nodes.network.down.addAll(SLOW);
        assertThatThrownBy(() -> finish(begin(call), 3))
                .hasCauseInstanceOf(ClientException.class)
                .hasMessageContaining("no such node");
    }

    @Test
    void aVoterThatStaysSilentIsNamedAtTheTimeout() {
        start("pbft");
        nodes.node(4).silent = true;
        CompletableFuture<?> plan = begin("plan");
        nodes.run(TIMEOUT.minusSeconds(1));
        assertThat(plan).isNotDone();
        assertThatThrownBy(() -> finish(plan, 2)).hasMessageContainingAll("NO_QUORUM", "all voters", "node 4");
    }

    @Test
    void aHandshakeThatTheTransportGivesUpIsNoRefusal() {
        start("pbft");
        SLOW.forEach(node -> nodes.network.delayNanos.put(node, 5_000_000_000L));
        nodes.network.down.addAll(SLOW);
        CompletableFuture<?> change = begin("repeat");
        nodes.run(Duration.ofSeconds(45));
        nodes.network.delayNanos.clear();
        nodes.network.down.clear();
        finish(change, 15);
    }

    @Test
    void silenceDoesNotMeanThatNoChangeIsWaiting() {
        start("pbft");
        finish(changes.refresh(TIMEOUT), 1);
        nodes.node(4).silent = true;
        CompletableFuture<?> approval = begin("approve");
        // The others have reported, and will next be asked for the change.
        nodes.run(Duration.ofMillis(100));
        stall(List.of(1, 2, 3, 4), 5);
        finish(approval, 10);
        assertThat(nodes.present).isEqualTo(nodes.pending);
    }
}
