package io.concordat.pbft;

import static io.concordat.pbft.BusyGroup.isProposal;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.change.internal.parts.Revisions;
import io.concordat.change.internal.settings.Rotation;
import io.concordat.pbft.PbftMessage.Vote;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A primary that is far slower than its group is replaced, and no other. Node 1 is the first primary. */
class SlowPrimaryTest {
    private BusyGroup busy = new BusyGroup(new TestGroup(4), Map.of());

    private void delayFirstPrimary(long millis) {
        busy.delay(f -> f.from() == 1 && isProposal(f) ? millis : 0);
    }

    private void assertViewStays() {
        busy.pass(22_000);
        assertThat(busy.witness.view()).isZero();
        assertThat(busy.answers).isGreaterThan(20);
    }

    @ParameterizedTest
    @ValueSource(longs = {100, 1_000})
    void aPrimaryWhoseProposalsAreAlwaysLateIsReplaced(long millis) {
        delayFirstPrimary(millis);

        busy.pass(20_000);

        assertThat(busy.millisOf(0)).isBetween(16_000L, 18_000L);
        assertThat(busy.reasons(4)).containsExactly("its primary, node 1, " + SlowPrimary.REASON);
    }

    @ParameterizedTest
    @CsvSource({Revisions.NEWEST + ", false", "6, ''"})
    void itStaysIfTheRuleIsOffOrCannotBeSwitchedOff(int revision, String replaces) {
        busy = new BusyGroup(new TestGroup(4, revision), Map.of(Rotation.REPLACE_SLOW, replaces));
        delayFirstPrimary(100);
        assertViewStays();
    }

    @ParameterizedTest
    @CsvSource({"1, true, 1", "1, false, 0", "4, true, 0"})
    void aPrimaryMakesWayIfOnlyItsDiskIsSlow(int slowDisks, String replaces, int changes) {
        busy = new BusyGroup(new TestGroup(4), Map.of(Rotation.REPLACE_SLOW, replaces));
        busy.thinkMillis = 50;
        for (int sync = 0; sync < 50; sync++) {
            busy.group.all.forEach(member -> member.diskBlocked = member.node <= slowDisks);
            busy.pass(300);
            busy.group.all.forEach(member -> member.diskBlocked = false);
            busy.group.settle();
        }

        assertThat(busy.reasons(1))
                .hasSize(changes)
                .allMatch(reason -> reason.contains("has a disk that is far slower"));
    }

    @Test
    void aPrimaryThatIsFarFromAllOthersStays() {
        busy.delay(f -> f.from() == 1 || f.to() == 1 ? 150 : 0);
        assertViewStays();
    }

    @Test
    void aPrimaryStaysIfTheVotesAreAsSlowAsItsProposals() {
        busy.delay(f -> isProposal(f) || f.message() instanceof Vote ? 100 : 0);
        assertViewStays();
    }

    @Test
    void aPrimaryOnAThinLinkStays() {
        busy.group.all.forEach(member -> member.protocol.inTransit(Set.of(1)));
        delayFirstPrimary(500);
        assertViewStays();
    }

    @Test
    void aClientCannotFrameThePrimaryByBypassingIt() {
        busy.reachesPrimary = false;
        assertViewStays();
    }

    @Test
    void slowSpellsDoNotAddUp() {
        for (int spell = 0; spell < 2; spell++) {
            delayFirstPrimary(100);
            busy.pass(10_000);
            delayFirstPrimary(0);
            assertViewStays();
        }
    }

    @Test
    void ifTheNextPrimaryIsAsSlowItGetsTwiceAsLong() {
        busy.delay(f -> isProposal(f) ? 500 : 0);

        busy.pass(52_000);

        assertThat(busy.millisOf(1)).isBetween(32_000L, 34_000L);
    }
}
