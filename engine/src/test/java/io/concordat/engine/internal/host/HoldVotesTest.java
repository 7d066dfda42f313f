package io.concordat.engine.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.internal.upgrade.Hold;
import io.concordat.change.internal.upgrade.HoldEntry.Vote;
import io.concordat.engine.internal.apply.MachineGauges.Held;
import io.concordat.engine.internal.execution.HoldStatus;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A voter ends the hold of a group only when group 0 can no longer decide the change. */
class HoldVotesTest {
    private static final Hash NEXT = Hash.of(Bytes.utf8("next"));
    private static final Hold.Certificate HOLD =
            new Hold.Certificate(new Hold(NEXT, 1, 900, 50, false, List.of()), new TreeMap<>());
    private static final HoldStatus NONE = new HoldStatus(null, 0, 0, new TreeMap<>(), 0);
    private static final Held FREE = new Held(NONE, 3, 0, false);
    private static final Held HELD =
            new Held(new HoldStatus(HOLD, Vote.holding(7), 0, new TreeMap<>(), 0), 4, 0, false);

    /** Group 0, in which the hold has begun at index 7 and lasts until the time 100. */
    private static Held first(long index, long time, boolean ended) {
        return new Held(new HoldStatus(HOLD, Vote.holding(7), 100, new TreeMap<>(), 0), index, time, ended);
    }

    @Test
    void itHoldsOnlyTheGroupsThatItHasPreparedForThatChange() {
        assertThat(HoldVotes.vote(FREE, true, first(7, 50, false), NEXT)).isEqualTo(new Vote(Vote.holding(7), HOLD));
        assertThat(HoldVotes.vote(FREE, true, first(7, 50, false), Hash.ZERO)).isNull();
        assertThat(HoldVotes.vote(FREE, true, first(8, 101, false), NEXT)).isNull();
    }

    @Test
    void afterARestartItEndsTheHoldOnlyOnceItsTimeHasPassed() {
        assertThat(HoldVotes.vote(HELD, true, first(8, 100, false), null).number())
                .isLessThan(Vote.holding(7));
        assertThat(HoldVotes.vote(HELD, true, first(9, 101, false), null)).isEqualTo(new Vote(Vote.ending(9), null));
    }

    @Test
    void aMemberThatLagsInTheFirstGroupCannotEndIt() {
        assertThat(HoldVotes.vote(HELD, true, new Held(NONE, 6, 0, false), null).number())
                .isLessThan(Vote.holding(7));
    }

    @Test
    void aGroupStaysHeldUntilItHasAdoptedADecidedChange() {
        assertThat(HoldVotes.vote(HELD, true, first(8, 99, true), NEXT)).isNull();
        assertThat(HoldVotes.vote(HELD, false, new Held(NONE, 20, 500, false), NEXT))
                .isNull();
    }
}
