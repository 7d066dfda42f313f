package io.concordat.cli.lock;

import io.concordat.services.lock.HeldLock;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Ends a command in time. When its lock cannot be kept it gets TERM while a grace period is left of the lease, and KILL
 * before the lease is over. Signals to this process are passed on, and followed by KILL after the grace period.
 */
final class LeaseSupervisor {
    private static final Duration POLL = Duration.ofMillis(50);
    private static final int POLLS_PER_TRACKING = 5;
    /** Killing takes a moment, and must be over before the lease is. */
    private static final Duration MARGIN = Duration.ofMillis(200);

    private final ProcessTree tree;
    private final CaughtSignals signals;
    private final HeldLock held;
    private final Duration grace;
    private final Duration graceWhenLost;
    private final long began = System.nanoTime();
    private volatile boolean lost;
    private @Nullable Duration killAt;

    LeaseSupervisor(ProcessTree tree, CaughtSignals signals, HeldLock held, Duration grace, Duration mostWhenLost) {
        this.tree = tree;
        this.signals = signals;
        this.held = held;
        this.grace = grace;
        this.graceWhenLost = grace.compareTo(mostWhenLost) < 0 ? grace : mostWhenLost;
    }

    boolean lost() {
        return lost;
    }

    /** The command's status: 128 and the signal that ended it, else what it returned. */
    int await(boolean leaveRunning) throws IOException, InterruptedException {
        held.onLost(() -> lost = true);
        for (long polls = 0; !tree.command().waitFor(POLL.toNanos(), TimeUnit.NANOSECONDS); polls++) {
            if (mustKill()) {
                tree.signal("KILL");
            } else if (polls % POLLS_PER_TRACKING == 0) {
                tree.track();
            }
        }
        if (leaveRunning && killAt == null && !lost && signals.poll() == null) {
            tree.leaveRunning();
        } else if (killAt == null) {
            endRemaining();
        }
        return tree.command().exitValue();
    }

    /** The lock is held until what the command left behind has ended too. Closing the tree kills the rest. */
    private void endRemaining() throws IOException, InterruptedException {
        if (!tree.runs()) {
            return;
        }
        // A process such as tee behind the command's output ends by itself in a moment.
        for (int polls = 0; polls < 4 && tree.runs() && !mustKill(); polls++) {
            LockSupport.parkNanos(POLL.toNanos());
        }
        tree.signal("TERM");
        killIn(grace);
        while (tree.runs() && !mustKill()) {
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private boolean mustKill() throws IOException, InterruptedException {
        String signal = signals.poll();
        if (signal != null) {
            if (!signals.reachedCommand()) {
                tree.signal(signal);
            }
            killIn(grace);
        }
        Duration left = held.remaining().minus(MARGIN);
        if (lost || left.compareTo(graceWhenLost) < 0) {
            lost = true;
            if (killAt == null) {
                tree.signal("TERM");
            }
            killIn(graceWhenLost);
        }
        return left.isNegative() || (killAt != null && killAt.compareTo(elapsed()) <= 0);
    }

    private void killIn(Duration time) {
        Duration at = elapsed().plus(time);
        if (killAt == null || at.compareTo(killAt) < 0) {
            killAt = at;
        }
    }

    private Duration elapsed() {
        return Duration.ofNanos(System.nanoTime() - began);
    }
}
