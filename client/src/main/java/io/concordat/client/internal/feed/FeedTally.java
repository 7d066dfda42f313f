package io.concordat.client.internal.feed;

import io.concordat.feed.internal.FeedPage;
import io.concordat.feed.internal.FeedPiece;
import io.concordat.feed.internal.FeedPosition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides from the pages of the voters which changes a listener gets, and when it gets a gap. It has no clock and does
 * no I/O.
 *
 * <p>Up to f voters may lie: none under Raft. Each voter says what comes next after the listener's position. The
 * position moves only when f+1 voters say the same, so one of them is correct: over a piece that they all have sent, or
 * over batches in which none of them has a change. So liars can neither invent nor hide a change. They cannot stall
 * the listener either, because the correct voters suffice.
 */
final class FeedTally {
    /** How long the other voters get to send changes that f+1 voters no longer have. */
    static final long PATIENCE_NANOS = Duration.ofSeconds(5).toNanos();

    /** Patience lasts while they send 256 KiB a second. A liar cannot keep it alive with a trickle. */
    private static final long PATIENCE_NANOS_PER_BYTE = 4_000;

    /** Two gaps within this time show a listener that cannot keep up with the oldest changes. */
    private static final long REPEATED_GAP_NANOS = Duration.ofSeconds(30).toNanos();

    private static final long NEVER = Long.MIN_VALUE;

    private final SortedMap<Integer, FeedReport> reports = new TreeMap<>();
    /** The members whose pieces were taken on their word alone, with their {@link FeedPage#repairedAt} then. */
    private final SortedMap<Integer, Long> trusted = new TreeMap<>();

    private FeedPosition position;
    private int voters;
    private int liars;
    private int supplier;
    private long patientUntil = NEVER;
    private long lastGapAt = NEVER;
    private long doubtedThrough = NEVER;

    FeedTally(long afterIndex) {
        this.position = FeedPosition.after(afterIndex);
    }

    /** An epoch begins. Pages of the earlier voters no longer count. */
    void follow(int allVoters, int mostLiars) {
        voters = allVoters;
        liars = mostLiars;
        reports.clear();
        if (liars > 0) {
            trusted.clear();
        }
        patientUntil = NEVER;
    }

    /** How many voters must say the same. */
    int vouchers() {
        return liars + 1;
    }

    /** The position from which to ask {@code node}. */
    FeedPosition wantedOf(int node) {
        FeedReport report = reports.get(node);
        return report == null || holdsPiecesOf(node) ? position : report.nothingBefore(position);
    }

    boolean holdsPiecesOf(int node) {
        FeedReport report = reports.get(node);
        return report != null && report.first(position) != null;
    }

    /** Whether {@code node} has said that it no longer has the next changes. */
    boolean isLackingAt(int node) {
        FeedReport report = reports.get(node);
        return report != null && report.lacks(position);
    }

    /** A member that has sent the last piece; 0 before the first one. */
    int supplier() {
        return supplier;
    }

    /**
     * {@code page} replaces the voter's last one.
     *
     * @param asked the result of {@link #wantedOf} in this epoch
     */
    void received(int node, FeedPosition asked, FeedPage page) {
        reports.put(node, new FeedReport(asked, page));
        if (page.repairedAt() != 0 && page.repairedAt() != trusted.getOrDefault(node, page.repairedAt())) {
            // The listener may have had wrong changes from that member.
            trusted.remove(node);
            doubtedThrough = Math.max(doubtedThrough, page.repairedAt());
        }
    }

    /** The next piece for which enough voters vouch, or null. The position moves past it. */
    @Nullable
    FeedPiece next(long now) {
        skipBatchesWithoutChanges();
        for (Map.Entry<Integer, FeedReport> each : reports.entrySet()) {
            FeedPiece piece = each.getValue().first(position);
            if (piece != null && piece.position().equals(position) && copiesOf(piece) >= vouchers()) {
                position = piece.next();
                supplier = each.getKey();
                if (liars == 0) {
                    trusted.put(supplier, each.getValue().repairedAt);
                }
                if (patientUntil != NEVER) {
                    patientUntil =
                            Math.min(now + PATIENCE_NANOS, patientUntil + piece.weight() * PATIENCE_NANOS_PER_BYTE);
                }
                return piece;
            }
        }
        return null;
    }

    private long copiesOf(FeedPiece piece) {
        return reports.values().stream()
                .filter(report -> piece.equals(report.first(position)))
                .count();
    }

    /**
     * The position also follows batches without changes, such as the renewals of sessions. Otherwise a member that
     * restarts from a snapshot of such a batch would report a gap in which nothing has happened.
     */
    private void skipBatchesWithoutChanges() {
        while (reports.size() >= vouchers()) {
            long[] claims = reports.values().stream()
                    .mapToLong(report -> report.nothingBefore(position).index())
                    .sorted()
                    .toArray();
            long vouched = claims[claims.length - vouchers()];
            if (vouched == position.index()) {
                return;
            }
            position = new FeedPosition(vouched, 0);
        }
    }

    /** The listener takes nothing at present, so the voters are not to blame for the wait. */
    void listenerIsBehind() {
        patientUntil = NEVER;
    }

    /**
     * Call it when {@link #next} has returned null. If changes are lost, the position moves past them, and the result
     * is the last index of the gap.
     *
     * <p>A gap needs f+1 voters that lack the next change. That alone is not enough: a liar and one correct voter that
     * has just restarted would do. So it comes at once only if too few voters remain to vouch for that change.
     * Otherwise the remaining voters get {@link #PATIENCE_NANOS}, since one of them may be dead or may be the liar.
     */
    OptionalLong gap(long now) {
        if (doubtedThrough != NEVER) {
            long through = Math.max(doubtedThrough, position.index() - 1);
            doubtedThrough = NEVER;
            return skipThrough(through, now);
        }
        List<FeedReport> lacking = reports.values().stream()
                .filter(report -> report.lacks(position))
                .toList();
        if (lacking.size() < vouchers()) {
            patientUntil = NEVER;
            return OptionalLong.empty();
        }
        if (voters - lacking.size() >= vouchers()) {
            patientUntil = patientUntil == NEVER ? now + PATIENCE_NANOS : patientUntil;
            if (now < patientUntil) {
                return OptionalLong.empty();
            }
        }
        // Under load the oldest changes are dropped again before the next question arrives.
        boolean repeated = lastGapAt != NEVER && now - lastGapAt < REPEATED_GAP_NANOS;
        return skipThrough(
                vouchedEnd(lacking, report -> repeated ? Math.max(report.dropped, report.executed) : report.dropped),
                now);
    }

    /**
     * At least f+1 voters name this index or a later one, so liars cannot move the listener beyond every correct voter.
     * It is not simply the earliest index, or a liar could make the listener advance in tiny steps.
     */
    private long vouchedEnd(List<FeedReport> lacking, ToLongFunction<FeedReport> end) {
        long[] ends = lacking.stream().mapToLong(end).sorted().toArray();
        return ends[Math.min(ends.length - vouchers(), 2 * liars)];
    }

    private OptionalLong skipThrough(long index, long now) {
        position = FeedPosition.after(index);
        patientUntil = NEVER;
        lastGapAt = now;
        return OptionalLong.of(index);
    }

    /** When {@link #gap} must be called again, even if no page arrives. */
    long patienceEndsAt() {
        return patientUntil == NEVER ? Long.MAX_VALUE : patientUntil;
    }
}
