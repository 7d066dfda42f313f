package io.concordat.pbft;

import io.concordat.batch.Batch;
import io.concordat.batch.internal.BatchDate;
import io.concordat.bytes.Hash;
import io.concordat.change.internal.settings.DateTolerance;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.protocol.Dates;
import io.concordat.protocol.Effect;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides which dates this backup votes for. State machines read them, so a Byzantine primary must not choose them.
 *
 * <p>The rule: a new proposal is dropped if its date is further than the tolerance from the range of the voters'
 * clocks. A prepared batch has the vote of a correct backup, so one such backup has seen it at about its date. That
 * stays true, so a batch that a NEW-VIEW proposes again, or that is decided already, is not measured again.
 *
 * <p>It is measured from the first sight of its digest, which fixes the date and the commands. So neither a busy state
 * machine nor a slow link uses up the tolerance, and a primary gains nothing by sending slowly. An empty batch is no
 * exception: a primary could otherwise answer each due timer with a batch that has no date.
 *
 * <p>Without a tolerance, a backup that has a date itself demands only that commands have some date.
 */
final class DateBounds {
    private static final long LONGEST_UNANNOUNCED_MILLIS = 1_000;
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final long toleranceMillis;
    /** By slot. */
    private final SortedMap<Long, Sight> sights = new TreeMap<>();

    private final Consumer<Effect> out;

    private @Nullable Dates dates;

    /** {@code earliest}: of the range at that time; {@link Long#MAX_VALUE} if there was none. */
    private record Sight(Hash digest, long earliest) {}

    DateBounds(long toleranceMillis, Consumer<Effect> out) {
        this.out = out;
        this.toleranceMillis = toleranceMillis;
    }

    void dates(@Nullable Dates now) {
        dates = now;
    }

    /** Without a date, this replica neither proposes nor judges. */
    boolean known() {
        return dates != null;
    }

    /** The date for a batch that this primary makes by itself. */
    long present() {
        return dates == null ? BatchDate.NONE : dates.present();
    }

    /** How long a proposal may be undecided before the primary sends an {@code Announcement} of it. */
    long unannouncedNanos() {
        return Math.min(LONGEST_UNANNOUNCED_MILLIS, toleranceMillis / 4) * NANOS_PER_MILLI;
    }

    /** The primary has named {@code digest} for the slot {@code index}, which is in the window. */
    void seen(long index, Hash digest, long executed) {
        sights.headMap(executed + 1).clear();
        Sight before = sights.get(index);
        if (before == null || !before.digest().equals(digest)) {
            sights.put(index, new Sight(digest, dates == null ? Long.MAX_VALUE : dates.earliest()));
        }
    }

    /** Why this backup does not vote for the new {@code batch}; null if it may. */
    @Nullable
    String validate(Statement proposal, Batch batch) {
        Dates range = dates;
        if (range == null) {
            return null;
        }
        long date = batch.wallMillis();
        if (toleranceMillis == DateTolerance.OFF) {
            // date() would throw in a command, which stops every member whose machine cannot undo its writes.
            boolean undated =
                    !BatchDate.isDate(date) && !batch.bundles().isEmpty() && BatchDate.isDate(range.present());
            return undated ? "its commands have no date" : null;
        }
        Sight first = sights.get(proposal.index());
        long earliest = first != null && first.digest().equals(proposal.digest())
                ? Math.min(first.earliest(), range.earliest())
                : range.earliest();
        // The date may be any number, so it takes no part in arithmetic.
        if (BatchDate.isDate(date) && date >= earliest - toleranceMillis && date <= range.latest() + toleranceMillis) {
            return null;
        }
        out.accept(new Effect.Misdated(proposal.signer(), date));
        return "its date is further off than " + DateTolerance.KEY;
    }
}
