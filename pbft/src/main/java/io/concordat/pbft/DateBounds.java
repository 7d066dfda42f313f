package io.concordat.pbft;

import io.concordat.batch.Batch;
import io.concordat.batch.internal.BatchDate;
import io.concordat.change.internal.DateTolerance;
import io.concordat.runtime.internal.ChecksDates.Misdated;
import org.jspecify.annotations.Nullable;

/**
 * Decides which dates this backup votes for. State machines read them, so a Byzantine primary must not choose them.
 *
 * <p>The rule: a new proposal is dropped if its date differs from this replica's wall clock by more than the tolerance
 * when it arrives. A prepared batch has the vote of a correct backup, so one such backup has seen it at about its date.
 * That stays true, so a batch that a NEW-VIEW proposes again, or that is decided already, is not measured again.
 *
 * <p>It is measured on arrival and not at the vote, because a proposal may wait long for a busy state machine. An empty
 * batch is no exception: a primary could otherwise answer each due timer with a batch that has no date.
 *
 * <p>Without a tolerance, a backup that has a date itself demands only that commands have some date.
 */
final class DateBounds {
    private final long toleranceMillis;
    private long wallMillis;
    private @Nullable Misdated misdated;

    DateBounds(long toleranceMillis) {
        this.toleranceMillis = toleranceMillis;
    }

    void wallClock(long millis) {
        wallMillis = millis;
    }

    /** The date for a batch that this primary makes by itself. */
    long present() {
        return wallMillis;
    }

    void stepBegins() {
        misdated = null;
    }

    /** Why this backup does not vote for the new {@code batch} of {@code primary}; null if it may. */
    @Nullable
    String validate(int primary, Batch batch) {
        long date = batch.wallMillis();
        if (toleranceMillis == DateTolerance.OFF) {
            // date() would throw in a command, which stops every member whose machine cannot undo its writes.
            boolean undated = !BatchDate.isDate(date) && !batch.bundles().isEmpty() && BatchDate.isDate(wallMillis);
            return undated ? "its commands have no date" : null;
        }
        // The date may be any number, so it takes no part in arithmetic.
        if (date >= wallMillis - toleranceMillis && date <= wallMillis + toleranceMillis) {
            return null;
        }
        misdated = new Misdated(primary, date);
        return "its date is further from this node's clock than " + DateTolerance.KEY;
    }

    @Nullable
    Misdated misdated() {
        return misdated;
    }
}
