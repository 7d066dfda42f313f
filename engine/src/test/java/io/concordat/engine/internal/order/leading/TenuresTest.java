package io.concordat.engine.internal.order.leading;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.engine.internal.execution.GroupFloor;
import io.concordat.engine.internal.order.leading.Tenures.Claim;
import io.concordat.engine.internal.order.leading.Tenures.Epoch;
import io.concordat.engine.internal.order.leading.Tenures.Standing;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TenuresTest {
    private static final Epoch FIRST = new Epoch(1, GroupFloor.afterRestore(0));
    private static final Epoch NEXT = new Epoch(21, GroupFloor.afterRestore(0));

    private final Tenures tenures = new Tenures();
    private final List<String> calls = new ArrayList<>();

    private static Standing leads(long term, long from, long executed) {
        return new Standing(term, from, true, false, executed);
    }

    private static Standing follows(long executed) {
        return new Standing(0, 0, false, false, executed);
    }

    private Claim claim() {
        Claim claim = Claim.of(fence -> calls.add("began " + fence), () -> calls.add("ended"));
        tenures.add(claim);
        return claim;
    }

    private void runInTermThree() {
        claim();
        tenures.observe(FIRST, leads(3, 10, 9));
        tenures.proposed(11);
        tenures.observe(FIRST, leads(3, 10, 11));
        assertThat(calls).containsExactly("began 11");
        calls.clear();
    }

    @Test
    void aTenureBeginsWhenItsOwnEntryIsExecuted() {
        claim();
        tenures.observe(FIRST, follows(4));
        assertThat(tenures.hasWork()).isFalse();
        tenures.observe(FIRST, leads(3, 10, 4));
        assertThat(tenures.needsEntry()).isTrue();
        tenures.proposed(11);
        tenures.observe(FIRST, leads(3, 10, 10));
        assertThat(calls).isEmpty();

        tenures.observe(FIRST, leads(3, 10, 11));
        assertThat(calls).containsExactly("began 11");
        assertThat(tenures.hasWork()).as("the group may sleep").isFalse();
    }

    @Test
    void aLaterClaimWaitsForAnEntryOfItsOwn() {
        claim();
        tenures.observe(FIRST, leads(3, 10, 9));
        tenures.proposed(11);
        claim();
        tenures.observe(FIRST, leads(3, 10, 12));
        assertThat(calls).containsExactly("began 11");
        assertThat(tenures.needsEntry()).isTrue();
    }

    @Test
    void anEntryThatOthersHaveDecidedInItsPlaceBeginsNoTenure() {
        claim();
        tenures.observe(FIRST, leads(3, 10, 10));
        tenures.proposed(11);
        tenures.observe(FIRST, leads(3, 12, 11));
        assertThat(calls).isEmpty();
    }

    @Test
    void aTenureEndsWithTheQuorumTheTermOrTheTrustInTheState() {
        for (Standing end :
                List.of(new Standing(3, 10, false, false, 12), leads(5, 10, 12), new Standing(3, 10, true, true, 12))) {
            runInTermThree();
            tenures.observe(FIRST, end);
            assertThat(calls).as("%s", end).containsExactly("ended");
            calls.clear();
        }
    }

    @Test
    void aTenureOutlastsAHandoverThatKeepsTheLeader() {
        runInTermThree();
        long handover = tenures.handOver();
        tenures.observe(NEXT, follows(21));
        assertThat(tenures.hasWork()).isTrue();
        tenures.observe(NEXT, new Standing(2, 22, false, false, 21));
        tenures.observe(NEXT, leads(2, 22, 22));
        tenures.handoverTakesTooLong(handover);
        tenures.observe(NEXT, leads(2, 22, 30));
        assertThat(calls).isEmpty();
        assertThat(tenures.hasWork()).isFalse();
    }

    @Test
    void aTenureEndsIfAnotherMemberHasLedTheNewEpochFirst() {
        for (Standing end : List.of(follows(22), leads(2, 24, 21))) {
            runInTermThree();
            tenures.handOver();
            tenures.observe(NEXT, end);
            assertThat(calls).as("%s", end).containsExactly("ended");
            calls.clear();
        }
    }

    @Test
    void aTenureEndsIfTheNewEpochGetsNoLeader() {
        runInTermThree();
        long handover = tenures.handOver();
        tenures.observe(NEXT, follows(21));
        tenures.handoverTakesTooLong(handover);
        assertThat(calls).containsExactly("ended");
    }

    @Test
    void anEntryThatAHandoverHasMadeVoidIsProposedAgain() {
        claim();
        tenures.observe(FIRST, leads(1, 2, 19));
        tenures.proposed(22);
        tenures.handOver();
        tenures.observe(NEXT, leads(1, 22, 22));
        assertThat(calls).isEmpty();
        assertThat(tenures.needsEntry()).isTrue();
    }

    @Test
    void fencesOfAGroupThatIsAddedAfterARestoreAreAboveTheFloor() {
        Epoch restored = new Epoch(1, GroupFloor.afterRestore(5_000));
        claim();
        tenures.observe(restored, leads(1, 2, 2));
        tenures.proposed(3);
        tenures.observe(restored, leads(1, 2, 3));
        assertThat(calls).containsExactly("began 5003");
    }

    @Test
    void nothingBeginsAfterAWithdrawalOrAStop() {
        runInTermThree();
        tenures.remove(claim());
        assertThat(tenures.needsEntry()).isFalse();
        tenures.stop();
        claim();
        assertThat(calls).containsExactly("ended");
        assertThat(tenures.isEmpty()).isTrue();
    }
}
