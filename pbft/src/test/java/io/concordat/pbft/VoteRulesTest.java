package io.concordat.pbft;

import static io.concordat.pbft.TestSignatures.A;
import static io.concordat.pbft.TestSignatures.B;
import static io.concordat.pbft.TestSignatures.FOUR;
import static io.concordat.pbft.TestSignatures.signed;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.pbft.Certificates.Phase;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.SlotWindow.Slot;
import org.junit.jupiter.api.Test;

/** Which votes count, and for what. */
class VoteRulesTest {
    private final SlotWindow slots = new SlotWindow(128, 64);

    @Test
    void membersVoteInTheWindow() {
        assertThat(validate(signed(Phase.PREPARE, 0, 65, A, 2), 2)).isNull();
        assertThat(validate(signed(Phase.COMMIT, 0, 192, A, 1), 1)).isNull();
    }

    @Test
    void P05_aPrimarysPrepareIsNoVote() {
        assertThat(validate(signed(Phase.PREPARE, 0, 65, A, 1), 1)).isNotNull();
        assertThat(validate(signed(Phase.PREPARE, 1, 65, A, 1), 1)).isNull();
    }

    @Test
    void P09_onlyMembersHaveAVote() {
        assertThat(validate(signed(Phase.COMMIT, 0, 65, A, 9), 9)).isNotNull();
    }

    @Test
    void P10_noMemberVotesForAnother() {
        assertThat(validate(signed(Phase.COMMIT, 0, 65, A, 2), 3)).isNotNull();
    }

    @Test
    void P44_P45_votesOutsideTheWindowOpenNoSlots() {
        assertThat(validate(signed(Phase.COMMIT, 0, 64, A, 2), 2)).isNotNull();
        assertThat(validate(signed(Phase.COMMIT, 0, 193, A, 2), 2)).isNotNull();
        assertThat(slots.all()).isEmpty();
    }

    @Test
    void P17_onlyPrepareAndCommitAreVotes() {
        assertThat(validate(signed(Phase.CHECKPOINT, 0, 65, A, 2), 2)).isNotNull();
    }

    @Test
    void P03_P04_aSlotCountsEachMemberOnceForItsHighestView() {
        Slot slot = slots.at(65);
        slot.vote(signed(Phase.PREPARE, 0, 65, A, 2));
        slot.vote(signed(Phase.PREPARE, 0, 65, A, 2));
        slot.vote(signed(Phase.PREPARE, 4, 65, A, 3));
        assertThat(slot.preparesFor(signed(Phase.PRE_PREPARE, 0, 65, A, 1))).hasSize(1);
        assertThat(slot.preparesFor(signed(Phase.PRE_PREPARE, 4, 65, A, 1))).hasSize(1);
        slot.vote(signed(Phase.PREPARE, 4, 65, A, 2));
        assertThat(slot.preparesFor(signed(Phase.PRE_PREPARE, 0, 65, A, 1))).isEmpty();
        slot.vote(signed(Phase.PREPARE, 0, 65, A, 3));
        assertThat(slot.preparesFor(signed(Phase.PRE_PREPARE, 4, 65, A, 1))).hasSize(2);
    }

    @Test
    void P07_contradictionsAreFoundAndNotCounted() {
        Slot slot = slots.at(65);
        Statement first = signed(Phase.COMMIT, 0, 65, A, 2);
        slot.vote(first);
        assertThat(slot.vote(signed(Phase.COMMIT, 0, 65, B, 2))).isEqualTo(first);
        slot.vote(signed(Phase.COMMIT, 0, 65, B, 3));
        slot.vote(signed(Phase.COMMIT, 0, 65, B, 4));
        assertThat(slot.commitQuorum(3)).isNull();
        slot.vote(signed(Phase.COMMIT, 0, 65, B, 1));
        assertThat(slot.commitQuorum(3)).hasSize(3);
    }

    @Test
    void P07_commitsOfDifferentViewsAreNotAddedUp() {
        Slot slot = slots.at(65);
        slot.vote(signed(Phase.COMMIT, 0, 65, A, 2));
        slot.vote(signed(Phase.COMMIT, 4, 65, A, 3));
        slot.vote(signed(Phase.COMMIT, 4, 65, A, 4));
        assertThat(slot.commitQuorum(3)).isNull();
        slot.vote(signed(Phase.COMMIT, 4, 65, A, 2));
        assertThat(slot.commitQuorum(3)).hasSize(3);
    }

    private String validate(Statement vote, int sender) {
        return Agreement.validate(vote, sender, FOUR, slots);
    }
}
