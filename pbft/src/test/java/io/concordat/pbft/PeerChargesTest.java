package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.config.Limits;
import io.concordat.pacing.internal.PeerAccount;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.PbftMessage.Beat;
import io.concordat.pbft.PbftMessage.Decided;
import io.concordat.protocol.Event;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Member 2 of several groups runs on one node, and member 1 leads them all. */
class PeerChargesTest {
    private static final int GROUPS = 8;
    private static final int COMMAND = 16 << 10;
    private static final int BOUND = 16 * COMMAND;
    private static final Limits SMALL = Limits.DEFAULTS.with(Map.of(
            "pendingBytes", BOUND, "batchBytes", COMMAND, "peerWindowBytes", BOUND, "peerFrameBytes", BOUND / 2));

    private final Map<Integer, PeerAccount> accounts = new TreeMap<>();
    private final List<TestGroup> groups =
            Stream.generate(this::newGroup).limit(GROUPS).toList();
    private long commands;

    private PeerAccount account(int peer) {
        return accounts.computeIfAbsent(peer, same -> new PeerAccount(SMALL, GROUPS));
    }

    private TestGroup newGroup() {
        TestGroup group = new TestGroup(4);
        group.member(2).shared = this::account;
        group.settle();
        return group;
    }

    private void proposeFour(TestGroup group) {
        Bundle.Identity client =
                new Bundle.Identity(TestSignatures.CONTEXT.cluster(), 0, Bytes.wrap(new byte[16]), Hash.ZERO.bytes());
        List<Bytes> command = List.of(Bytes.wrap(new byte[COMMAND]));
        for (int slot = 0; slot < 4; slot++) {
            Bundle bundle = Bundle.commands(client, ++commands, command, 0, 0, text -> Bytes.EMPTY);
            group.member(1).step(new Event.Proposed(commands, TestMember.DATE, List.of(bundle)));
            group.settle();
        }
    }

    private void leaveUndecided(TestGroup group) {
        group.lose(flight -> flight.to() != 2);
        proposeFour(group);
    }

    private static long preparesOfMemberTwo(TestGroup group) {
        return group.sent.stream()
                .filter(flight -> flight.from() == 2 && flight.to() == 1 && flight.matches(Phase.PREPARE))
                .count();
    }

    @Test
    void undecidedProposalsOfAllGroupsShareOneBoundAndAreExecutedLater() {
        groups.forEach(this::leaveUndecided);
        assertThat(groups.stream()
                        .mapToLong(PeerChargesTest::preparesOfMemberTwo)
                        .sum())
                .isBetween(14L, 16L);

        for (TestGroup group : groups) {
            // Every quorum needs member 2.
            group.member(4).crash();
            group.loseNothing();
            group.pass(1_500);
            assertThat(group.executed()).containsOnly(5L);
        }
        assertThat(account(1).heldBytes()).isZero();
    }

    @Test
    void proposalsBehindAGapShareOneBound() {
        for (TestGroup group : groups) {
            group.lose(flight -> flight.to() != 2 || flight.message().index() == 2);
            proposeFour(group);
        }

        assertThat(account(1).heldBytes()).isBetween(BOUND / 2L, BOUND + 2L * COMMAND);
    }

    @Test
    void aGroupDecidesSmallBatchesWhileOthersHaveFilledTheAccount() {
        groups.forEach(this::leaveUndecided);
        TestGroup other = newGroup();
        other.member(4).crash();

        other.requests(20);

        assertThat(other.executed()).containsOnly(21L);
    }

    @Test
    void replicasThatEndGiveEverythingBack() {
        groups.forEach(this::leaveUndecided);
        assertThat(account(1).heldBytes()).isGreaterThan(BOUND);

        groups.forEach(group -> group.member(2).accounts.release());

        assertThat(account(1).heldBytes()).isZero();
    }

    @Test
    void groupsThatAskForTheLogAtOnceShareOneAllowanceAndNeedNotAskAgain() {
        for (TestGroup group : groups) {
            group.requests(2);
            group.pass(100);
            group.lose(flight -> true);
        }
        // Three reads of the largest size fit above the reserve.
        account(4).answers.take(PeerAccount.ANSWERS_PER_SECOND * 3 / 4 - (3 << 20), groups.get(0).now);
        Beat asks = new Beat(0, 1, 1, true, true, false, false, 0);
        groups.forEach(group -> group.member(2).step(new Event.Received(4, asks)));
        groups.forEach(TestGroup::settle);
        assertThat(groups).filteredOn(PeerChargesTest::hasAnswered).hasSize(3);

        groups.forEach(group -> group.pass(10));
        assertThat(groups).allMatch(PeerChargesTest::hasAnswered);
    }

    private static boolean hasAnswered(TestGroup group) {
        return group.sent.stream().anyMatch(flight -> flight.message() instanceof Decided);
    }
}
