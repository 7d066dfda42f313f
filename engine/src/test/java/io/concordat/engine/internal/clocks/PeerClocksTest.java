package io.concordat.engine.internal.clocks;

import static io.concordat.change.internal.DateTolerance.OFF;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.runtime.HostRuntime.Clock;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which dates count as the sign of a wrong clock, and whose clock is blamed. */
class PeerClocksTest {
    private static final long HOUR = 3_600_000;
    private static final long TOLERANCE = 30_000;

    private final List<String> warnings = new ArrayList<>();
    private long trueDate = 1_800_000_000_000L;
    private long ownError;

    private final PeerClocks clocks = new PeerClocks(
            new Clock() {
                @Override
                public long monotonicNanos() {
                    return trueDate * 1_000_000;
                }

                @Override
                public long wallMillis() {
                    return trueDate + ownError;
                }
            },
            warnings::add);

    /** Three seconds of batches. */
    private void leads(int node, long error, long tolerance) {
        for (int i = 0; i < 30; i++) {
            trueDate += 100;
            clocks.decided(node, trueDate + error, tolerance);
        }
    }

    @Test
    void aLastingOffsetIsReportedOnceAndEndsWithTheFirstRightDate() {
        leads(1, -HOUR, OFF);

        assertThat(clocks.largestOffsetMillis()).isEqualTo(-HOUR);
        assertThat(warnings).singleElement().asString().contains("node 1 are 3600 s behind", "report that too");

        clocks.decided(1, trueDate - 20, OFF);
        assertThat(clocks.largestOffsetMillis()).isEqualTo(-20);
    }

    @Test
    void anotherLeaderShowsThatTheFirstIsWrongWhichIsForgottenLater() {
        leads(2, 0, OFF);
        leads(1, HOUR, OFF);
        leads(2, 0, OFF);

        assertThat(warnings).singleElement().asString().contains("3600 s ahead", "The clock of node 1 seems wrong");
        assertThat(clocks.largestOffsetMillis()).isEqualTo(HOUR);
        trueDate += HOUR;
        assertThat(clocks.largestOffsetMillis()).isZero();
    }

    @Test
    void twoLeadersShowThatTheOwnClockIsWrongAlthoughItWasRightBefore() {
        leads(3, 0, OFF);
        ownError = HOUR;
        leads(1, 0, OFF);
        leads(2, 0, OFF);

        assertThat(warnings).hasSize(2).noneMatch(warning -> warning.contains("The clock of node"));
        assertThat(warnings.get(1)).contains("This node's clock seems wrong");
    }

    @Test
    void oldBatchesAreNoWrongClock() {
        // A catch-up at twice the speed at which the batches were made, of a leader whose clock was ahead then or not.
        for (long date : List.of(trueDate - HOUR, trueDate + HOUR)) {
            for (int i = 0; i < 600; i++) {
                trueDate += 100;
                clocks.decided(1, date + i * 200L, OFF);
                assertThat(clocks.largestOffsetMillis()).isZero();
            }
        }
        // Commands that were ordered before an outage, and the next ones after another.
        clocks.decided(2, trueDate - HOUR, OFF);
        clocks.decided(2, trueDate - HOUR + 5, OFF);
        trueDate += 60_000;
        clocks.decided(2, trueDate - 59_000, OFF);

        assertThat(clocks.largestOffsetMillis()).isZero();
        assertThat(warnings).isEmpty();
    }

    @Test
    void aRefusalNamesTheWayOutAndThePrimaryIsBlamedOnceItIsReplaced() {
        clocks.refused(1, trueDate - HOUR, TOLERANCE);
        clocks.refused(1, Long.MIN_VALUE, TOLERANCE);
        assertThat(warnings).singleElement().asString().contains("of node 1", "override.pbft.date-tolerance");

        clocks.decided(0, trueDate, TOLERANCE);

        assertThat(warnings).hasSize(2).last().asString().contains("The clock of node 1 seems wrong");
    }

    @Test
    void aBackupThatRefusesWhatTheOthersDecideBlamesItself() {
        ownError = HOUR;
        for (int batch = 0; batch < 2; batch++) {
            trueDate += 10_000;
            clocks.refused(1, trueDate, TOLERANCE);
            clocks.decided(1, trueDate, TOLERANCE);
        }

        assertThat(warnings).hasSize(2).last().asString().contains("This node's clock seems wrong");
    }

    @Test
    void aProposalThatWasOnlyReadLateBlamesNoClock() {
        clocks.refused(1, trueDate - 60_000, TOLERANCE);
        leads(1, 0, TOLERANCE);

        assertThat(warnings).singleElement().asString().contains("has arrived that late");
        assertThat(clocks.largestOffsetMillis()).isZero();
    }

    @Test
    void anUncheckedDateIsReportedOnceForAllGroups() {
        clocks.uncheckedDateRead("north");
        clocks.uncheckedDateRead("south");

        assertThat(warnings).singleElement().asString().contains("north", "config set pbft.date-tolerance 30s");
    }
}
