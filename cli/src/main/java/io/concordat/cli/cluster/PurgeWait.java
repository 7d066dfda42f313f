package io.concordat.cli.cluster;

import io.concordat.change.internal.PurgeReport;
import io.concordat.change.internal.PurgeState;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.PlainText;
import io.concordat.error.ErrorCode;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Waits for one step of a purge at one member, and says why. A large store takes hours, so only a wait without progress
 * has a limit. All groups share it, and it is their lock: only one member rewrites its files at a time, so that a
 * quorum keeps its speed and a volume needs room for one copy.
 */
final class PurgeWait {
    /** Longer than a store waits for its open views. */
    private static final Duration WITHOUT_PROGRESS = Duration.ofMinutes(3);

    private static final Duration POLL = Duration.ofMillis(100);
    private static final Duration FIRST_WORD = Duration.ofSeconds(3);
    private static final Duration NEXT_WORD = Duration.ofMinutes(1);

    final Duration timeout;
    final LongSupplier clock;
    private final LongConsumer pause;
    private final Consumer<String> talk;

    /** {@code timeout} limits each answer, and the wait for a member that is behind. The clock is in nanoseconds. */
    PurgeWait(Duration timeout, LongSupplier clock, LongConsumer pause, Consumer<String> talk) {
        this.timeout = timeout;
        this.clock = clock;
        this.pause = pause;
        this.talk = talk;
    }

    /**
     * Asks until the member has ended the step, and returns its last answer.
     *
     * @param removalBy until then, by the clock, it also waits for the removal of older snapshots
     */
    synchronized PurgeState await(int node, String subject, Supplier<PurgeReport> step, long removalBy) {
        long advancedAt = clock.getAsLong();
        long talkAt = advancedAt + FIRST_WORD.toNanos();
        PurgeReport last = PurgeReport.of(PurgeState.BEHIND);
        while (true) {
            PurgeReport report = step.get();
            long now = clock.getAsLong();
            advancedAt = report.state() == PurgeState.BEHIND || report.equals(last) ? advancedAt : now;
            last = report;
            Duration idle = Duration.ofNanos(now - advancedAt);
            String activity = PlainText.line(report.activity());
            if (report.state() == PurgeState.BEHIND) {
                activity = "has not caught up with the others";
                require(idle.compareTo(timeout) < 0, "it " + activity);
            } else if (report.state() == PurgeState.RUNNING) {
                require(
                        idle.compareTo(WITHOUT_PROGRESS) < 0,
                        "it " + activity + ", and has made no progress for " + idle.toMinutes() + " minutes. Check its"
                                + " log and its disk, or restart it");
            } else if (report.state() == PurgeState.OLD_SNAPSHOT && now - removalBy < 0) {
                activity = "keeps an older snapshot, for a backup, for another member, or until its log is flushed";
            } else {
                return report.state();
            }
            if (now - talkAt >= 0) {
                talk.accept("The purge of " + subject + " waits for node " + node + ": it " + activity + ".");
                talkAt = now + NEXT_WORD.toNanos();
            }
            pause(POLL);
        }
    }

    void pause(Duration duration) {
        pause.accept(duration.toNanos());
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw CommandFailed.of(ErrorCode.NOT_READY.name(), otherwise);
        }
    }
}
