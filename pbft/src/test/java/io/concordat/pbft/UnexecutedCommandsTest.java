package io.concordat.pbft;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.internal.settings.UnexecutedCommands;
import io.concordat.config.Settings;
import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.TestGroup.Flight;
import io.concordat.protocol.Event;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Backups enforce a bound of 1,000 commands against primaries that ignore it. The first proposal has slot 2. */
class UnexecutedCommandsTest {
    private static final Bundle.Identity CLIENT =
            new Bundle.Identity(TestSignatures.CONTEXT.cluster(), 0, Bytes.wrap(new byte[16]), Hash.ZERO.bytes());

    private final TestGroup group = new TestGroup(4);
    private long bundles;

    @BeforeEach
    void setTheBound() {
        group.settle();
        for (TestMember member : group.all) {
            member.settings = Settings.of(Map.of(UnexecutedCommands.KEY, "1000"));
            member.start();
        }
        group.settle();
    }

    @Test
    void aBatchBeyondTheBoundGetsNoVoteAndCostsItsPrimaryTheView() {
        propose(1, 1_000, 1);
        assertThat(group.sent).noneMatch(flight -> flight.matches(Phase.PREPARE));

        group.request(1);
        group.pass(4_000);

        assertThat(group.member(3).view()).isEqualTo(1);
        assertThat(group.member(3).applied.stream().flatMap(batch -> batch.bundles().stream()))
                .extracting(Bundle::digest)
                .containsOnly(TestMember.request(1).digest());
    }

    @Test
    void undecidedSlotsCount() {
        group.lose(flight -> flight.matches(Phase.COMMIT));
        propose(1, 600);
        propose(1, 400);
        propose(1, 1);

        assertThat(preparedBy(2)).containsExactly(2L, 3L);
    }

    @Test
    void aNewPrimaryGetsNoNewAllowance() {
        group.all.forEach(member -> member.machineBlocked = true);
        propose(1, 500);
        group.lose(flight -> flight.matches(Phase.COMMIT) && flight.message().term() == 0);
        propose(1, 500);
        group.member(1).crash();
        group.all.forEach(member -> member.step(new Event.PeerUnreachable(1, true)));
        group.pass(500);

        propose(2, 500);
        assertThat(group.executed()).containsOnly(3L);

        group.all.forEach(member -> member.step(new Event.Applied(2)));
        group.settle();
        assertThat(group.executed()).containsOnly(4L);
    }

    @Test
    void aSlowBackupHoldsUpOnlyCommandsAndOnlyWhenTheQuorumNeedsIt() {
        TestMember slow = group.member(4);
        slow.machineBlocked = true;
        propose(1, 1_000);
        propose(1, 1_000);
        assertThat(group.executed()).containsOnly(3L);

        group.member(3).crash();
        group.requests(1);
        assertThat(group.executed()).as("a keep-alive").containsOnly(4L);
        propose(1, 1);
        assertThat(group.executed()).containsOnly(4L);

        slow.step(new Event.Applied(3));
        group.settle();
        assertThat(group.executed()).containsOnly(5L);
    }

    @Test
    void aSlowBackupTakesAProposalThatItsDecisionHasOvertaken() {
        group.member(4).machineBlocked = true;
        propose(1, 1_000);
        group.sent.clear();
        group.lose(flight -> flight.to() == 4 && BusyGroup.isProposal(flight));
        propose(1, 1_000);

        List<Flight> late = group.sent.stream().filter(BusyGroup::isProposal).toList();
        late.forEach(group::deliver);

        assertThat(group.executed()).containsOnly(3L);
    }

    /** One batch, whose bundles have so many commands. */
    private void propose(int primary, int... commands) {
        List<Bundle> batch = IntStream.of(commands)
                .mapToObj(count -> Bundle.commands(
                        CLIENT, ++bundles, Collections.nCopies(count, Bytes.EMPTY), 0, 0, text -> Bytes.EMPTY))
                .toList();
        group.member(primary).step(new Event.Proposed(bundles, TestMember.DATE, batch));
        group.settle();
    }

    private List<Long> preparedBy(int node) {
        return group.sent.stream()
                .filter(flight -> flight.from() == node && flight.matches(Phase.PREPARE))
                .map(flight -> flight.message().index())
                .distinct()
                .toList();
    }
}
