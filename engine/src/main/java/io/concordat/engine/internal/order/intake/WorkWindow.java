package io.concordat.engine.internal.order.intake;

import io.concordat.batch.internal.Work;
import io.concordat.change.internal.settings.UnexecutedCommands;
import io.concordat.pacing.internal.Overlap;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * How much work a group should have under way, measured by the time that it takes. Work in the log can be neither
 * refused nor overtaken, so a leader proposes only what keeps the bottleneck busy. The rest waits in the {@link
 * FairQueue}, and beyond the {@link #capacity} in the clients. Pure.
 *
 * <p><b>Commands</b> are limited by the state machine, which is timed while it has batches to execute. A cluster
 * may also agree on a bound for their number: see {@link UnexecutedCommands}.
 *
 * <p><b>Bytes</b> are limited by the links and disks of the fastest quorum. A leader keeps to what its decisions have
 * proved: see {@link UndecidedBytes}. The other members see that rate only while the links are full, because a
 * decision otherwise takes a round trip, whatever its size. So only while the group is slow do the shares and the
 * backups' rounds count bytes, by what has been decided lately.
 */
final class WorkWindow {
    /** The clients together may have so much time of the state machine under way, and the log half of it. */
    static final long COMMANDS_HORIZON_NANOS = 1_000_000_000L;

    static final long BYTES_HORIZON_NANOS = 2_000_000_000L;
    static final int LEAST_BYTES = 128 << 10;
    /** A request that takes longer shows a slow group. Below the horizon, so that a full window keeps its limit. */
    static final long SLOW_NANOS = BYTES_HORIZON_NANOS / 2;
    /** The group counts as slow for so long after the last sign of it. */
    static final long SLOW_MEMORY_NANOS = 10_000_000_000L;

    static final long FASTEST_MEMORY_NANOS = Overlap.MEMORY_NANOS;

    /** One is executed while the other travels. */
    private static final int LEAST_COMMANDS = 2;
    /** Assumed until the first command is executed. */
    private static final double FIRST_COMMAND_NANOS = 25_000_000;
    /** An execution of this length replaces the estimate. Shorter ones count in proportion, or a quarter at least. */
    private static final double CONCLUSIVE_NANOS = 100_000_000;

    /** One agreement orders the bound at most. Clients send for so many, however fast the state machine is. */
    private static final long AGREEMENTS_UNDER_WAY = 4;

    final Overlap overlap = Overlap.ofCommands();

    private final UndecidedBytes proven = new UndecidedBytes();
    private final Stage undecided = new Stage();
    private final Stage unexecuted = new Stage();
    private final Stage recent = new Stage();
    private final Stage executed = new Stage();

    private int bound = UnexecutedCommands.UNBOUNDED;
    private double commandNanos = FIRST_COMMAND_NANOS;
    private boolean measured;
    private long executingSince;
    private boolean slow;
    private long slowAt;
    private long lastTransitAt = Long.MIN_VALUE;
    private long linksFullSince = Long.MAX_VALUE;
    private boolean linksFull;

    /** The batches in one stage, oldest first. */
    private static final class Stage {
        private record Entered(long index, long at, Work work, long bytesAhead) {}

        private final Deque<Entered> batches = new ArrayDeque<>(0);
        private Work sum = Work.NONE;

        void add(long now, long index, Work work) {
            batches.addLast(new Entered(index, now, work, sum.bytes()));
            sum = sum.plus(work);
        }

        boolean hasUpTo(long index) {
            return !batches.isEmpty() && batches.getFirst().index() <= index;
        }

        long age(long now) {
            return batches.isEmpty() ? 0 : now - batches.getFirst().at();
        }

        void forget(long now, long olderThan) {
            while (age(now) > olderThan) {
                remove();
            }
        }

        Work remove() {
            Work oldest = batches.removeFirst().work();
            sum = sum.minus(oldest);
            return oldest;
        }
    }

    void keepTo(int unexecutedCommands) {
        bound = unexecutedCommands;
    }

    void proposed(long now, long index, Work work) {
        undecided.add(now, index, work);
        overlap.beginGap(now);
    }

    /** When a batch may follow the undecided ones; {@link Long#MAX_VALUE} if {@link Overlap} permits none. */
    long overlapsAt(long now) {
        return overlap.nextAt(now, undecided.batches.size());
    }

    /** The batch is committed and handed to the state machine, whoever has proposed it. */
    void decided(long now, long index, Work work) {
        while (undecided.hasUpTo(index)) {
            overlap.answered(now, undecided.age(now), undecided.sum.commands());
            Stage.Entered batch = undecided.batches.getFirst();
            proven.decided(batch.bytesAhead(), batch.work().bytes(), undecided.age(now));
            undecided.remove();
            if (undecided.batches.isEmpty()) {
                // Clients that were answered together return together, and should share a batch again.
                overlap.beginGap(now);
            }
        }
        if (unexecuted.batches.isEmpty()) {
            executingSince = now;
        }
        unexecuted.add(now, index, work);
        recent.add(now, index, work);
    }

    /**
     * {@code skipped} commands, such as repeats, did not reach the state machine. If they counted, anyone could make
     * the machine seem fast, and then fill the log with real commands.
     */
    void executed(long now, long index, long skipped) {
        long commands = -skipped;
        while (unexecuted.hasUpTo(index)) {
            commands += unexecuted.remove().commands();
        }
        double took = (double) (now - executingSince);
        executingSince = now;
        if (commands > 0) {
            double weight = measured ? Math.max(0.25, Math.min(1, took / CONCLUSIVE_NANOS)) : 1;
            commandNanos = Math.max(1, (1 - weight) * commandNanos + weight * took / commands);
            measured = true;
            executed.add(now - (long) took, index, new Work(commands, 0));
            executed.forget(now, COMMANDS_HORIZON_NANOS);
            if (executed.sum.commands() > 0) {
                // One slow command, query or pause must not hide how many commands the last second has held.
                commandNanos = Math.min(commandNanos, (double) COMMANDS_HORIZON_NANOS / executed.sum.commands());
            }
        }
    }

    /** A request has taken {@code nanos} from its admission to its execution. */
    void answered(long now, long nanos) {
        noteSlowness(now, nanos > SLOW_NANOS);
    }

    /** {@code inTransit}: every quorum has a frame in transit, or the link from the leader has. */
    void tick(long now, boolean inTransit) {
        noteSlowness(now, inTransit || undecided.age(now) > SLOW_NANOS);
        recent.forget(now, BYTES_HORIZON_NANOS);
        proven.tick(now);
        executed.forget(now, COMMANDS_HORIZON_NANOS);
        lastTransitAt = inTransit ? now : lastTransitAt;
        linksFullSince = lastTransitAt > now - SLOW_NANOS ? Math.min(linksFullSince, now) : Long.MAX_VALUE;
        linksFull = linksFullSince <= now - BYTES_HORIZON_NANOS;
    }

    /** How long the links need for {@code pending}. 0 unless they were full throughout: a stall says nothing. */
    long backlogNanos(Work pending) {
        return linksFull ? (long) ((double) BYTES_HORIZON_NANOS * pending.bytes() / bytesLately()) : 0;
    }

    private void noteSlowness(long now, boolean seen) {
        slowAt = seen ? now : slowAt;
        slow = seen || (slow && now - slowAt < SLOW_MEMORY_NANOS);
    }

    /** The proposals may be lost, and the queues of an earlier term say nothing about the next one. */
    void leaderChanged() {
        while (undecided.hasUpTo(Long.MAX_VALUE)) {
            undecided.remove();
        }
        overlap.forgetQueue();
    }

    /** Whether another batch may be proposed. Its first bundle may exceed the window. */
    boolean hasRoom() {
        return commandsOrdered() < commandsInLog() && undecided.sum.bytes() < proven.limit();
    }

    /** Whether the log stays within the agreed bound with {@code more}. Not even a first bundle may exceed that. */
    boolean fits(Work more) {
        return commandsOrdered() + more.commands() <= bound;
    }

    /** Whether the log, with {@code more}, has at least half the commands that it should hold. */
    boolean keepsMachineBusy(Work more) {
        return commandsOrdered() + more.commands() >= commandsInLog() / 2;
    }

    boolean exceedsLog(Work work) {
        return work.commands() > commandsInLog();
    }

    /** What any member may expect a batch to hold under the present load. */
    Work fullBatch(int usualBytes) {
        return new Work(commandsInLog() / 2, Math.min(usualBytes, bytesLately() / 2));
    }

    /** The leader's limit. Two fit the window, so that one travels while the other is voted on or executed. */
    Work nextBatch(int usualBytes) {
        return new Work(commandsInLog() / 2, Math.min(usualBytes, proven.limit() / 2));
    }

    /** How many commands all clients together should have under way, if they are like the {@code pending} ones. */
    long capacity(Work pending) {
        Work seen = recent.sum.plus(pending);
        double carried = (double) bytesLately() * Math.max(1, seen.commands()) / Math.max(1, seen.bytes());
        long commands = Math.min(commandsIn(COMMANDS_HORIZON_NANOS), AGREEMENTS_UNDER_WAY * bound);
        return Math.min(commands, Math.max(LEAST_COMMANDS, (long) carried));
    }

    long commandNanos() {
        return (long) commandNanos;
    }

    /** What the last decision took beyond the fastest recent one, which stands for the links and disks. */
    long queuedNanos() {
        return overlap.queuedNanos();
    }

    private long commandsOrdered() {
        return undecided.sum.commands() + unexecuted.sum.commands();
    }

    private long commandsInLog() {
        long lastDecision = overlap.lastNanos();
        return Math.min(bound, commandsIn(COMMANDS_HORIZON_NANOS / 2 + Math.min(COMMANDS_HORIZON_NANOS, lastDecision)));
    }

    private long commandsIn(long nanos) {
        return Math.max(LEAST_COMMANDS, (long) (nanos / commandNanos));
    }

    private long bytesLately() {
        return slow ? Math.max(LEAST_BYTES, recent.sum.bytes()) : Long.MAX_VALUE;
    }
}
