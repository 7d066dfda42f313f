package io.concordat.engine.internal.order.intake;

import io.concordat.batch.Bundle;
import io.concordat.batch.internal.Work;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.clocks.GroupClock;
import io.concordat.engine.internal.loops.ReplicaLoop;
import io.concordat.engine.internal.order.intake.WaitingClients.Entry;
import io.concordat.protocol.Dates;
import io.concordat.protocol.Event;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.internal.WakeUp;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Cuts a leader's {@link PendingBundles} into batches, and proposes them. Confined to the loop.
 *
 * <p>Batches grow with the load: while {@link #UNSYNCED} proposals are not yet synced, or {@link BatchPace} holds
 * the next one back, only a full batch follows. Half of {@code limits.batch-bytes} counts as full. The {@link
 * WorkWindow} bounds both.
 */
public final class Batcher {
    /** However long decisions wait in queues, commands are held back no longer than this. */
    static final long LONGEST_WAIT_NANOS = 200_000_000;

    private static final int UNSYNCED = 2;

    private final ReplicaLoop replica;
    private final PendingBundles pending;
    private final DurableProgress progress;
    private final GroupClock groupClock;
    private final RunAnnouncement run;
    private final Clock clock;
    private final WakeUp wakeUp;
    private final FairQueue queue;
    private final WorkWindow window;
    private final BatchPace pace;
    private final int batchBytes;

    /** What a leader adds to the bundles of its clients. */
    public record Stamps(GroupClock dates, RunAnnouncement run) {}

    public Batcher(
            HostSetup setup, ReplicaLoop replica, PendingBundles pending, DurableProgress progress, Stamps stamps) {
        this.replica = replica;
        this.pending = pending;
        this.progress = progress;
        this.groupClock = stamps.dates();
        this.run = stamps.run();
        this.clock = setup.runtime().clock();
        this.wakeUp = replica.newWakeUp(clock);
        this.queue = pending.queue;
        this.window = pending.window;
        this.pace = pending.pace;
        this.batchBytes = setup.limits().batchBytes();
    }

    /** Proposes what waits, as far as there is room. */
    public void next(long lastStep) {
        if (!pending.mayPropose()) {
            return;
        } else if (run.isDue()) {
            if (!run.isUnderWay() && (queue.size() > 0 || pending.isDue(lastStep))) {
                proposeEmpty();
            }
            return;
        }
        // Neither a bundle nor the end of a wait steps the protocol, so that time may be a whole tick old.
        long now = clock.monotonicNanos();
        for (boolean due = pending.isDue(lastStep); pending.mayPropose(); due = false) {
            boolean ready = isReady(now);
            Dates dates = due || (ready && queue.size() > 0) ? groupClock.now() : null;
            List<Entry> batch = dates != null && ready && window.hasRoom() ? nextBatch() : List.of();
            if (dates == null || (batch.isEmpty() && !due)) {
                if (queue.size() > 0) {
                    wakeUp.by(lingersUntil(now));
                }
                return;
            }
            long queued = Math.min(window.queuedNanos(), LONGEST_WAIT_NANOS);
            pace.proposed(now, batch.size(), hasSeveralSessions(batch), queued);
            wakeUp.cancel();
            propose(batch, dates, due, null);
        }
    }

    /** Whether the bundles in the queue should wait no longer for further ones. */
    private boolean isReady(long now) {
        // A larger batch would save little, and take so long that Overlap would mistake its time for a queue.
        boolean full = queue.bytes() >= window.nextBatch(batchBytes / 2).bytes();
        return full
                || (progress.unsyncedProposals() < UNSYNCED
                        && (pace.allows(now, progress.handed().index(), queue.size())
                                || now >= window.overlapsAt(now)));
    }

    /** When the mere passing of time may permit a batch; {@link Long#MAX_VALUE} if that needs no timer. */
    private long lingersUntil(long now) {
        long paced = pace.lingers(now);
        long overlapsAt = window.overlapsAt(now);
        return Math.min(paced == 0 ? Long.MAX_VALUE : now + paced, overlapsAt <= now ? Long.MAX_VALUE : overlapsAt);
    }

    private static boolean hasSeveralSessions(List<Entry> batch) {
        for (int i = 1; i < batch.size(); i++) {
            if (!batch.get(i).bundle().session().equals(batch.get(0).bundle().session())) {
                return true;
            }
        }
        return false;
    }

    private List<Entry> nextBatch() {
        List<Entry> batch = new ArrayList<>();
        Work taken = Work.NONE;
        Work most = window.nextBatch(batchBytes);
        Entry entry = queue.peek(taken);
        while (entry != null
                && window.fits(taken.plus(entry.work()))
                && (batch.isEmpty() || taken.plus(entry.work()).fits(most))) {
            if (pending.takeForBatch()) {
                batch.add(entry);
                taken = taken.plus(entry.work());
            }
            entry = queue.peek(taken);
        }
        return batch;
    }

    private void propose(List<Entry> batch, Dates dates, boolean due, @Nullable Bundle notice) {
        List<Bundle> bundles = new ArrayList<>(batch.size());
        if (notice != null) {
            bundles.add(notice);
        }
        for (Entry entry : batch) {
            bundles.add(entry.bundle());
        }
        progress.proposed(replica.step(new Event.Proposed(pending.proposing(batch, due), dates.present(), bundles)));
    }

    /** A leader proposes one more batch, with which the others learn at once that the last one is committed. */
    public void spreadCommit() {
        if (pending.leaderAnnouncesCommits()) {
            proposeEmpty();
        }
    }

    /** Returns the index of the new entry; 0 if this replica cannot propose now. Not within a step. */
    public long proposeEmpty() {
        Dates dates = groupClock.now();
        if (dates == null || !pending.mayPropose()) {
            return 0;
        }
        // Timers run in an empty batch too, and may add messages.
        Bundle notice = run.isDue() ? run.nextNotice() : null;
        propose(List.of(), dates, false, notice);
        if (notice != null) {
            run.proposed(pending.lastAccepted());
        }
        return pending.lastAccepted();
    }
}
