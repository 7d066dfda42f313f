package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockOptions;
import io.concordat.services.lock.LockRequest;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Callers offer more commands than the state machine can execute. */
@Tag("slow")
class OverloadTest {
    static List<Arguments> allLoads() {
        List<Arguments> all = new ArrayList<>();
        for (String protocol : List.of("raft", "pbft")) {
            for (int micros : List.of(100, 5_000, 50_000)) {
                for (int clients : List.of(1, 100)) {
                    all.add(Arguments.of(protocol, micros, clients, 3));
                    all.add(Arguments.of(protocol, micros, clients, 10));
                }
            }
        }
        return all;
    }

    @ParameterizedTest
    @CsvSource({"raft, 5000, 1, 3", "pbft, 50000, 1, 10", "raft, 50000, 100, 10", "pbft, 50000, 100, 3"})
    void repliesStayNearThePossibleRateAndTheRestIsBusy(String protocol, int micros, int clients, int times) {
        OverloadedGroup group = new OverloadedGroup(protocol, micros, clients);
        long changes = group.unplannedChanges();
        int possible = 1_000_000 / micros;
        group.offer((long) times * possible);
        group.startQuietClient();
        group.pass(15);
        group.outcomes.clear();
        group.pass(10);

        assertThat(group.count("Reply")).as("%s", group.outcomes).isGreaterThan(10 * possible * 8 / 10);
        assertThat(group.outcomes.keySet()).contains("BUSY").isSubsetOf("Reply", "BUSY", "Unknown");
        // PBFT cannot refuse a command that was sent, and in a crowd its turn may come late.
        assertThat(group.count("Unknown"))
                .isLessThanOrEqualTo(protocol.equals("pbft") && clients > 1 ? possible / 2 : 0);
        assertThat(group.quietOutcomes).containsOnlyKeys("Reply");
        assertThat(group.conditions).isEmpty();
        assertThat(group.unplannedChanges()).isEqualTo(changes);
    }

    @ParameterizedTest
    @CsvSource({"raft", "pbft"})
    void theFirstCommandsOfASessionDoNotMistakeLoadForALostQuorum(String protocol) {
        OverloadedGroup group = new OverloadedGroup(protocol, 50_000, 1);
        group.timeout = Duration.ofMillis(100);
        group.offer(200);
        group.pass(3);

        assertThat(group.outcomes).containsKey("BUSY").doesNotContainKey("NO_QUORUM");
    }

    /** These take millions of commands. */
    @Tag("nightly")
    @ParameterizedTest
    @MethodSource("allLoads")
    void thatHoldsAtEachCostAndLoad(String protocol, int micros, int clients, int times) {
        repliesStayNearThePossibleRateAndTheRestIsBusy(protocol, micros, clients, times);
    }

    @ParameterizedTest
    @CsvSource({"raft, 500", "pbft, 1000"})
    void callersWithAShortTimeoutGetRepliesToo(String protocol, int millis) {
        OverloadedGroup group = new OverloadedGroup(protocol, 5_000, 1);
        group.timeout = Duration.ofMillis(millis);
        group.offer(600);
        group.pass(5);
        group.outcomes.clear();
        group.pass(5);

        assertThat(group.count("Reply")).as("%s", group.outcomes).isGreaterThan(800);
    }

    @Test
    void commandsThatMissAShortTimeoutDoNotGetPatientOnesRefused() {
        OverloadedGroup group = new OverloadedGroup("raft", 50_000, 1);
        group.timeout = Duration.ofSeconds(6);
        group.burst(200);
        group.timeout = Duration.ofSeconds(20);
        group.burst(200);
        group.pass(20);

        assertThat(group.count("Reply")).as("%s", group.outcomes).isGreaterThan(200 + 80);
    }

    @Test
    void aDistantGroupCarriesNearlyAllThatItsMachineCanExecute() {
        // At this distance, the changes of a rotating primary take more than the tenth that the machine has to spare.
        OverloadedGroup group = OverloadedGroup.withFixedPrimary(20_000, 1);
        group.world.network.distance(150_000_000, 0);
        group.offer(45);
        group.pass(10);
        group.outcomes.clear();
        // Arrivals are random and answers come in batches, so a shorter run varies by more than the margin.
        group.pass(100);

        assertThat(group.outcomes).containsOnlyKeys("Reply");
        assertThat(group.count("Reply")).isGreaterThan(100 * 43);
    }

    @Test
    void withRotationADistantGroupRefusesLessThanATenthOfThatLoad() {
        OverloadedGroup group = new OverloadedGroup("pbft", 20_000, 1);
        group.world.network.distance(150_000_000, 0);
        group.offer(45);
        group.pass(10);
        group.outcomes.clear();
        group.pass(60);

        assertThat(group.outcomes.keySet()).isSubsetOf("Reply", "BUSY");
        assertThat(group.count("Reply")).as("%s", group.outcomes).isGreaterThan(9 * group.count("BUSY"));
    }

    @Test
    void aLastingOverloadIsRefusedLongBeforeTheDeadline() {
        OverloadedGroup group = new OverloadedGroup("raft", 50_000, 1);
        group.offer(60);
        group.pass(20);

        assertThat(group.refusedAfter).isBetween(1L, OverloadedGroup.SECOND);
    }

    @ParameterizedTest
    @CsvSource({"raft, 1, 0", "pbft, 4, 20", "pbft, 40, 80"})
    void eachCommandOfABurstIsAnsweredOrRefused(String protocol, int clients, int warmUp) {
        OverloadedGroup group = new OverloadedGroup(protocol, 5_000, clients);
        group.burst(warmUp);
        group.pass(3);
        group.outcomes.clear();

        group.burst(5_000);
        group.startQuietClient();
        group.pass(11);

        assertThat(group.outcomes).containsOnlyKeys("Reply", "BUSY");
        assertThat(group.count("Reply")).isGreaterThan(1_500);
        assertThat(group.quietOutcomes).containsOnlyKeys("Reply");
        assertThat(group.conditions).isEmpty();
    }

    /** The requests are 15 s of work, and the lease lasts for 10 s. */
    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aLockOutlastsTheBacklogOfItsOwnClient(String protocol) {
        OverloadedGroup group = new OverloadedGroup(protocol, 50_000, 0, true);
        LockClient locks = new LockClient(group.newClient(0), LockOptions.DEFAULTS);
        LockRequest request = LockRequest.exclusive("x");
        CompletableFuture<HeldLock> held = locks.acquireAsync(request);
        group.pass(1);

        List<CompletableFuture<HeldLock>> waiting =
                Stream.generate(() -> locks.acquireAsync(request)).limit(300).toList();
        group.pass(20);

        assertThat(held).isCompletedWithValueMatching(HeldLock::isHeld);
        assertThat(waiting).noneMatch(CompletableFuture::isDone);
    }

    /** One command of each client is 15 s of work, and their callers wait for 10 s. 80 replies are possible. */
    @ParameterizedTest
    @CsvSource({"raft, false, 64", "pbft, true, 40", "pbft, false, 28"})
    void clientsTakeTurnsIfEvenOneCommandOfEachIsTooMuch(String protocol, boolean fixedPrimary, int replies) {
        // The order of the clients is one primary's. With rotation, fewer replies come in time.
        OverloadedGroup group = fixedPrimary
                ? OverloadedGroup.withFixedPrimary(500_000, 30)
                : new OverloadedGroup(protocol, 500_000, 30);
        long changes = group.unplannedChanges();
        group.offer(20);
        group.pass(60);
        group.outcomes.clear();
        group.pass(40);

        assertThat(group.count("Reply")).as("%s", group.outcomes).isGreaterThan(replies);
        assertThat(group.unplannedChanges()).isEqualTo(changes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void afterASuddenSlowdownWaitingCommandsAreBusyAndRepliesReturn(String protocol) {
        OverloadedGroup group = new OverloadedGroup(protocol, 20_000, 1);
        long changes = group.unplannedChanges();
        group.offer(100);
        group.pass(3);
        group.world.nodes.forEach(node -> node.cpu().orElseThrow().slowDown(16));
        if (protocol.equals("raft")) {
            // The leader alone sets the pace. Followers that were just as slow could never make up for a lag.
            followers(group).forEach(node -> node.cpu().orElseThrow().slowDown(8));
        }
        group.pass(30);
        assertThat(group.outcomes).containsOnlyKeys("Reply", "BUSY", "Unknown");
        group.outcomes.clear();
        group.conditions.clear();
        group.pass(10);

        assertThat(group.count("Reply")).as("%s", group.outcomes).isGreaterThan(24);
        assertThat(group.conditions).isEmpty();
        assertThat(group.unplannedChanges()).isEqualTo(changes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aSlowMemberOutsideTheQuorumSetsNoPace(String protocol) {
        OverloadedGroup group = new OverloadedGroup(protocol, 50_000, 4);
        followers(group).get(0).cpu().orElseThrow().slowDown(20);
        group.offer(60);
        group.pass(15);

        assertThat(group.count("Reply")).isGreaterThan(15 * 20 * 8 / 10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void anOverloadedGroupThatLosesItsQuorumSaysSo(String protocol) {
        OverloadedGroup group = new OverloadedGroup(protocol, 50_000, 1);
        group.offer(60);
        group.pass(12);
        followers(group).subList(0, 2).forEach(SimulatedNode::crash);
        group.pass(15);
        group.outcomes.clear();
        group.pass(5);

        // A command that is on its way to the last member at its deadline must end as unknown.
        assertThat(group.outcomes.keySet()).isSubsetOf("NO_QUORUM", "Unknown");
        assertThat(group.count("NO_QUORUM")).isGreaterThan(100 * group.count("Unknown"));
    }

    @Test
    void aPrimaryThatStarvesOneClientUnderLoadLosesItsView() {
        OverloadedGroup group = OverloadedGroup.withFixedPrimary(50_000, 1);
        group.offer(60);
        group.pass(2);
        group.letLeaderIgnoreQuietClient();
        group.startQuietClient();
        group.pass(36);

        assertThat(group.unplannedChanges()).isEqualTo(1);
        assertThat(group.quietOutcomes).containsKey("Reply");
    }

    @Test
    void theSignaturesOfAViewChangeKeepNoMemberFromItsSockets() {
        OverloadedGroup group = new OverloadedGroup("pbft", 100, 1);
        group.offer(40);
        group.pass(1);
        List<SimulatedNode> backups = followers(group);
        // The restart empties the caches of verified signatures.
        group.world.nodes.forEach(SimulatedNode::crash);
        backups.forEach(SimulatedNode::start);

        long longestDeafness = 0;
        for (int millis = 0; millis < 8_000; millis++) {
            group.world.time.runUntil(group.world.time.now() + 1_000_000);
            for (SimulatedNode node : backups) {
                longestDeafness =
                        Math.max(longestDeafness, node.incarnation().cpu().unpaidReadingNanos());
            }
        }

        assertThat(group.unplannedChanges()).isEqualTo(1);
        assertThat(Duration.ofNanos(longestDeafness)).isLessThan(Duration.ofMillis(3));
    }

    private static List<SimulatedNode> followers(OverloadedGroup group) {
        SimulatedNode leader = group.leader();
        return group.world.nodes.stream()
                .filter(node -> node.number != leader.number)
                .toList();
    }
}
