package io.concordat.client.internal.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.feed.internal.FeedPage;
import io.concordat.feed.internal.FeedPiece;
import io.concordat.feed.internal.FeedPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Unless a test says otherwise there are four voters, and the fourth lies. */
class FeedTallyTest {
    private static final int LIAR = 4;
    private static final long SECOND = 1_000_000_000;

    private final FeedTally tally = new FeedTally(0);
    private long now;

    FeedTallyTest() {
        tally.follow(4, 1);
    }

    private static FeedPiece batch(long index, String text) {
        return new FeedPiece(new FeedPosition(index, 0), true, Bytes.utf8(text));
    }

    private void sends(int node, long executed, FeedPiece... pieces) {
        tally.received(node, tally.wantedOf(node), new FeedPage(0, executed, 0, List.of(pieces), false));
    }

    private void lacks(int node, long dropped, long executed) {
        tally.received(node, tally.wantedOf(node), new FeedPage(dropped, executed, 0, List.of(), false));
    }

    private void repaired(int node, long index) {
        tally.received(node, tally.wantedOf(node), new FeedPage(0, index, index, List.of(), false));
    }

    /** What the listener gets now. */
    private List<String> taken() {
        List<String> taken = new ArrayList<>();
        while (true) {
            FeedPiece piece = tally.next(now);
            OptionalLong gap = piece == null ? tally.gap(now) : OptionalLong.empty();
            if (piece == null && gap.isEmpty()) {
                return taken;
            }
            taken.add(piece == null ? "gap " + gap.getAsLong() : piece.bytes().toUtf8());
        }
    }

    @Test
    void aChangeNeedsTwoVotersThatSendTheSameBytes() {
        sends(LIAR, 5, batch(3, "forged"), batch(5, "b"));
        assertThat(taken()).isEmpty();
        sends(1, 5, batch(3, "a"), batch(5, "b"));
        assertThat(taken()).isEmpty();
        sends(2, 3, batch(3, "a"));
        assertThat(taken()).containsExactly("a", "b");
        sends(3, 5, batch(3, "a"), batch(5, "b"));
        sends(2, 5, batch(5, "b"));
        assertThat(taken()).isEmpty();
    }

    @Test
    void aLiarCannotHideAChange() {
        sends(LIAR, 9, batch(5, "b"));
        sends(1, 9, batch(3, "a"), batch(5, "b"));
        assertThat(taken()).isEmpty();
        sends(2, 9, batch(3, "a"), batch(5, "b"));
        assertThat(taken()).containsExactly("a", "b");
    }

    @Test
    void aPageThatWasCutSaysNothingAboutLaterBatches() {
        for (int node = 1; node <= 2; node++) {
            tally.received(node, tally.wantedOf(node), new FeedPage(0, 9, 0, List.of(batch(3, "a")), true));
        }
        assertThat(taken()).containsExactly("a");
        assertThat(tally.wantedOf(3)).isEqualTo(FeedPosition.after(3));
    }

    @Test
    void aLiarCannotChooseThePieceThatOthersAreAskedFor() {
        sends(1, 9);
        sends(LIAR, 9, new FeedPiece(new FeedPosition(7, Integer.MAX_VALUE), false, Bytes.EMPTY));
        assertThat(taken()).isEmpty();
        assertThat(tally.wantedOf(2)).isEqualTo(FeedPosition.after(6));
    }

    @Test
    void oneVoterCannotCauseAGapHoweverLongItWaits() {
        lacks(LIAR, 50, 50);
        assertThat(taken()).isEmpty();
        now += 100 * SECOND;
        assertThat(taken()).isEmpty();
    }

    @Test
    void aLiarAndARestartedVoterCauseNoGapWhileTheOthersHaveTheChanges() {
        lacks(LIAR, 50, 50);
        lacks(3, 50, 50);
        assertThat(taken()).isEmpty();
        String large = "x".repeat(FeedPiece.BYTES);
        now += 4 * SECOND;
        for (long index = 1; index < 50; index++) {
            now += SECOND / 20;
            sends(1, index, batch(index, large));
            sends(2, index, batch(index, large));
            assertThat(taken()).containsExactly(large);
        }
    }

    @Test
    void theTimeOfASlowListenerDoesNotCountAgainstTheVoters() {
        lacks(LIAR, 50, 50);
        lacks(3, 50, 50);
        assertThat(taken()).isEmpty();
        tally.listenerIsBehind();
        now += 100 * SECOND;
        assertThat(taken()).isEmpty();
    }

    @Test
    void aLiarThatAloneCouldStillVouchCannotStallTheListener() {
        lacks(2, 40, 60);
        lacks(3, 50, 60);
        sends(1, 60, batch(1, "a"), batch(2, "b"), batch(3, "c"), batch(45, "d"));
        assertThat(taken()).isEmpty();
        now += 4 * SECOND;
        sends(LIAR, 1, batch(1, "a"));
        assertThat(taken()).containsExactly("a");
        assertThat(tally.patienceEndsAt(now)).isLessThan(6 * SECOND);
        now = tally.patienceEndsAt(now);
        assertThat(taken()).containsExactly("gap 40");
        sends(2, 60, batch(45, "d"));
        assertThat(taken()).containsExactly("d");
    }

    @Test
    void aGapEndsWhereACorrectVoterSaysItDoes() {
        lacks(LIAR, 1_000_000, 1_000_000);
        lacks(2, 40, 60);
        lacks(3, 50, 60);
        assertThat(taken()).containsExactly("gap 50");

        now += 100 * SECOND;
        lacks(LIAR, 51, 51);
        lacks(2, 70, 90);
        lacks(3, 80, 90);
        assertThat(taken()).containsExactly("gap 70");
    }

    @Test
    void batchesWithoutChangesAreNoGapAfterARestart() {
        sends(1, 30, batch(3, "a"));
        sends(2, 30, batch(3, "a"));
        assertThat(taken()).containsExactly("a");
        List.of(1, 2, 3).forEach(node -> lacks(node, 30, 30));
        assertThat(taken()).isEmpty();
    }

    @Test
    void pagesOfAnEarlierEpochDoNotCount() {
        sends(LIAR, 3, batch(3, "forged"));
        tally.follow(4, 1);
        sends(5, 3, batch(3, "forged"));
        assertThat(taken()).isEmpty();
    }

    @Test
    void underRaftTheLastVoterThatHasAChangeSufficesAndAGapNeedsAll() {
        tally.follow(3, 0);
        lacks(1, 9, 20);
        lacks(3, 8, 20);
        assertThat(taken()).isEmpty();
        sends(2, 3, batch(3, "a"));
        assertThat(taken()).containsExactly("a");
        lacks(2, 7, 20);
        assertThat(taken()).containsExactly("gap 7");

        // The oldest changes have been dropped again, so it continues with the newest.
        List.of(1, 2, 3).forEach(node -> lacks(node, 12, 25));
        assertThat(taken()).containsExactly("gap 25");
    }

    @Test
    void theRepairOfAMemberThatWasTakenAtItsWordIsAGap() {
        tally.follow(3, 0);
        List.of(2, 3).forEach(node -> lacks(node, 3, 3));
        sends(1, 3, batch(3, "perhaps wrong"));
        assertThat(taken()).hasSize(1);
        repaired(2, 2);
        assertThat(taken()).isEmpty();
        repaired(1, 2);
        assertThat(taken()).containsExactly("gap 3");
    }

    @Test
    void afterASwitchToPbftNoSingleMemberCanClaimARepair() {
        tally.follow(4, 0);
        List.of(1, 2, 3).forEach(node -> lacks(node, 3, 3));
        sends(LIAR, 3, batch(3, "a"));
        assertThat(taken()).containsExactly("a");
        tally.follow(4, 1);
        repaired(LIAR, 1_000);
        assertThat(taken()).isEmpty();
    }

    @Test
    void underRaftOneVoterCanNeitherHideNorAlterAChange() {
        tally.follow(3, 0);
        sends(1, 5, batch(5, "wrong"));
        assertThat(taken()).isEmpty();
        now += 100 * SECOND;
        sends(2, 5, batch(3, "a"), batch(5, "b"));
        assertThat(taken()).isEmpty();
        sends(3, 5, batch(3, "a"), batch(5, "b"));
        assertThat(taken()).containsExactly("a", "b");
        repaired(1, 5);
        assertThat(taken()).isEmpty();
    }

    @Test
    void theRepairOfTheOnlyVoterThatHasReportedNoChangeIsAGap() {
        tally.follow(3, 0);
        List.of(2, 3).forEach(node -> lacks(node, 3, 3));
        sends(1, 3);
        assertThat(taken()).isEmpty();
        repaired(1, 3);
        assertThat(taken()).containsExactly("gap 3");
    }

    @Test
    void whatAVoterHasReportedBeforeItsRepairNoLongerCounts() {
        tally.follow(3, 0);
        sends(1, 3);
        repaired(1, 3);
        assertThat(tally.wantedOf(1)).isEqualTo(FeedPosition.after(0));
    }

    @Test
    void aDeadVoterDelaysTheLastOneThatHasTheChangesOnlyOnce() {
        tally.follow(3, 0);
        lacks(1, 9, 9);
        assertThat(taken()).isEmpty();
        now += SECOND;
        sends(2, 3, batch(3, "a"));
        assertThat(taken()).isEmpty();
        now = tally.patienceEndsAt(now);
        assertThat(taken()).containsExactly("a");
        sends(2, 9, batch(9, "b"));
        assertThat(taken()).containsExactly("b");
        assertThat(tally.patienceEndsAt(now)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aDeadVoterDelaysOnlyTheFirstOfSeveralGaps() {
        tally.follow(3, 0);
        List.of(1, 2).forEach(node -> lacks(node, 9, 20));
        assertThat(taken()).isEmpty();
        now = tally.patienceEndsAt(now);
        assertThat(taken()).containsExactly("gap 9");

        List.of(1, 2).forEach(node -> lacks(node, 90, 100));
        assertThat(taken()).containsExactly("gap 100");
    }

    @Test
    void twoVotersThatDifferCauseAGapIfTheThirdDoesNotDecide() {
        tally.follow(3, 0);
        sends(1, 4);
        sends(2, 3, batch(3, "a"));
        assertThat(taken()).isEmpty();
        now = tally.patienceEndsAt(now);
        assertThat(taken()).containsExactly("gap 3");
    }

    @Test
    void aBatchThatDiffersAtEveryVoterIsAGap() {
        List.of(1, 2, 3).forEach(node -> sends(node, 3, batch(3, "at " + node)));
        sends(LIAR, 1_000_000);
        assertThat(taken()).containsExactly("gap 3");
    }
}
