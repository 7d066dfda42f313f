package io.concordat.client.internal.feed;

import io.concordat.config.internal.FaultModel;
import io.concordat.feed.internal.FeedPage;
import io.concordat.feed.internal.FeedPiece;
import io.concordat.feed.internal.FeedPosition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides from the pages of the voters which changes a listener gets, and when it gets a gap. It has no clock and does
 * no I/O.
 *
 * <p>Each voter says what comes next after the listener's position: a piece, or batches without a change. The position
 * moves when enough voters say the same.
 *
 * <p>Under PBFT up to f voters may lie, so it takes f+1. Liars can then neither invent nor hide a change. They cannot
 * stall the listener either, because the correct voters suffice.
 *
 * <p>Under Raft it takes a majority. A command may fail at one member alone, and nothing reports that later if the
 * member restarts or is lost before its repair. Fewer voters are enough only if the others no longer have the change.
 * A repair of one of those few is then a gap.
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
    /** The members that have moved the position without a majority, with their {@link FeedPage#repairedAt} then. */
    private final SortedMap<Integer, Long> trusted = new TreeMap<>();

    private FeedPosition position;
    private int voters;
    private int liars;
    private int quorum;

    /** How many voters must say the same to move the position. */
    private int witnesses;

    private Set<Integer> refusing = Set.of();
    /** Since when a quorum has answered, and too few of it have said the same. */
    private long undecidedSince = NEVER;

    private long patientUntil = NEVER;
    private long lastGapAt = NEVER;
    private long waitedInVainAt = NEVER;
    private long doubtedThrough = NEVER;

    FeedTally(long afterIndex) {
        this.position = FeedPosition.after(afterIndex);
    }

    /** An epoch begins. Pages of the earlier voters no longer count. */
    void follow(int allVoters, int mostLiars) {
        voters = allVoters;
        liars = mostLiars;
        quorum = FaultModel.of(liars > 0).quorum(voters);
        witnesses = liars > 0 ? vouchers() : quorum;
        undecidedSince = NEVER;
        reports.clear();
        if (liars > 0) {
            trusted.clear();
        }
        patientUntil = NEVER;
    }

    /** As {@link #follow}, with one learner as the only source. It is no majority, so its repair is a gap. */
    void followLearner() {
        follow(1, 0);
        witnesses = 2;
    }

    /** So many voters include one that does not lie. */
    int vouchers() {
        return liars + 1;
    }

    /** These voters send no changes however long the listener waits. */
    void refusedBy(Set<Integer> nodes) {
        refusing = nodes;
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

    /**
     * {@code page} replaces the voter's last one.
     *
     * @param asked the result of {@link #wantedOf} in this epoch
     */
    void received(int node, FeedPosition asked, FeedPage page) {
        FeedReport before = reports.put(node, new FeedReport(asked, page));
        if (before != null && before.repairedAt != page.repairedAt() && position.isBefore(asked)) {
            // Only the state before the repair has had no changes up to the beginning of this page.
            reports.remove(node);
        }
        if (page.repairedAt() != 0 && page.repairedAt() != trusted.getOrDefault(node, page.repairedAt())) {
            // The listener may have had wrong changes from that member.
            trusted.remove(node);
            doubtedThrough = Math.max(doubtedThrough, page.repairedAt());
        }
    }

    /** The next piece for which enough voters vouch, or null. The position moves past it. */
    @Nullable
    FeedPiece next(long now) {
        for (Step step = nextStep(now); step != null; step = nextStep(now)) {
            position = step.to();
            FeedPiece piece = step.piece();
            if (piece != null) {
                if (patientUntil != NEVER) {
                    patientUntil =
                            Math.min(now + PATIENCE_NANOS, patientUntil + piece.weight() * PATIENCE_NANOS_PER_BYTE);
                }
                return piece;
            }
        }
        return null;
    }

    /** A move of the position: over {@code piece}, or over batches without changes if that is null. */
    private record Step(FeedPosition to, @Nullable FeedPiece piece) {}

    private @Nullable Step nextStep(long now) {
        Step agreed = stepOf(witnesses);
        if (agreed != null) {
            undecidedSince = NEVER;
            return agreed;
        }
        if (liars > 0 || !staysUndecided(now)) {
            return null;
        }
        Map<Integer, FeedReport> few = whose(report -> report.continues(position));
        Step unopposed = stepOf(few.size());
        if (unopposed != null) {
            few.forEach((node, report) -> trusted.put(node, report.repairedAt));
        }
        return unopposed;
    }

    /**
     * The step that {@code needed} voters name, or null. The position also follows batches without changes, such as the
     * renewals of sessions. Otherwise a member that restarts from a snapshot of such a batch would report a gap in
     * which nothing has happened.
     */
    private @Nullable Step stepOf(int needed) {
        if (reports.size() < needed) {
            return null;
        }
        for (FeedReport report : reports.values()) {
            FeedPiece piece = report.first(position);
            if (piece != null && piece.position().equals(position) && copiesOf(piece) >= needed) {
                return new Step(piece.next(), piece);
            }
        }
        long[] claims = reports.values().stream()
                .mapToLong(report -> report.nothingBefore(position).index())
                .sorted()
                .toArray();
        long vouched = claims[claims.length - needed];
        return vouched == position.index() ? null : new Step(new FeedPosition(vouched, 0), null);
    }

    /**
     * Whether some voter names the next step, and it is no use waiting for more that do: all have answered, or a quorum
     * has and the others have had {@link #PATIENCE_NANOS}. The first call that finds such a quorum starts that time.
     */
    private boolean staysUndecided(long now) {
        Set<Integer> answered = new TreeSet<>(answers().keySet());
        if (liars == 0) {
            answered.addAll(refusing);
        }
        if (answered.size() < quorum || !anyContinues()) {
            return false;
        }
        undecidedSince = undecidedSince == NEVER ? now : undecidedSince;
        return answered.size() == voters || now - undecidedSince >= PATIENCE_NANOS;
    }

    private boolean anyContinues() {
        return reports.values().stream().anyMatch(report -> report.continues(position));
    }

    /** The reports of the voters that have executed the batch at the position. */
    private Map<Integer, FeedReport> answers() {
        return whose(report -> report.continues(position) || report.lacks(position));
    }

    private Map<Integer, FeedReport> whose(Predicate<FeedReport> wanted) {
        Map<Integer, FeedReport> found = new TreeMap<>(reports);
        found.values().removeIf(wanted.negate());
        return found;
    }

    private long copiesOf(FeedPiece piece) {
        return reports.values().stream()
                .filter(report -> piece.equals(report.first(position)))
                .count();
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
     *
     * <p>A batch on which the voters contradict each other is a gap too, because none of their versions is certain.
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
        if (lacking.size() < vouchers() || (liars == 0 && anyContinues())) {
            patientUntil = NEVER;
            if (!staysUndecided(now)) {
                return OptionalLong.empty();
            }
            long executed = vouchedEnd(List.copyOf(answers().values()), report -> report.executed);
            return skipThrough(Math.max(position.index(), executed), now);
        }
        // During each wait for a dead voter, a busy group would drop the changes with which the listener continues.
        boolean restIsSilent = lacking.size() >= quorum && isRecent(waitedInVainAt, now);
        if (voters - lacking.size() >= vouchers() && !restIsSilent) {
            patientUntil = patientUntil == NEVER ? now + PATIENCE_NANOS : patientUntil;
            if (now < patientUntil) {
                return OptionalLong.empty();
            }
            waitedInVainAt = now;
        }
        // Under load the oldest changes are dropped again before the next question arrives.
        boolean repeated = isRecent(lastGapAt, now);
        return skipThrough(
                vouchedEnd(lacking, report -> repeated ? Math.max(report.dropped, report.executed) : report.dropped),
                now);
    }

    private static boolean isRecent(long at, long now) {
        return at != NEVER && now - at < REPEATED_GAP_NANOS;
    }

    /**
     * At least f+1 voters name this index or a later one, so liars cannot move the listener beyond every correct voter.
     * It is not simply the earliest index, or a liar could make the listener advance in tiny steps.
     */
    private long vouchedEnd(List<FeedReport> among, ToLongFunction<FeedReport> end) {
        long[] ends = among.stream().mapToLong(end).sorted().toArray();
        return ends[Math.min(ends.length - vouchers(), 2 * liars)];
    }

    private OptionalLong skipThrough(long index, long now) {
        position = FeedPosition.after(index);
        patientUntil = NEVER;
        undecidedSince = NEVER;
        lastGapAt = now;
        return OptionalLong.of(index);
    }

    /** When {@link #next} and {@link #gap} must be called again, even if no page arrives. */
    long patienceEndsAt(long now) {
        long lacking = patientUntil == NEVER ? Long.MAX_VALUE : patientUntil;
        return undecidedSince == NEVER || now - undecidedSince >= PATIENCE_NANOS
                ? lacking
                : Math.min(lacking, undecidedSince + PATIENCE_NANOS);
    }
}
