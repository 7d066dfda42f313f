package io.concordat.engine.internal.order.intake;

import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.batch.internal.AdmittedForward;
import io.concordat.batch.internal.OverlapsProposals;
import io.concordat.batch.internal.RequestWatcher;
import io.concordat.batch.internal.Work;
import io.concordat.change.internal.UnexecutedCommands;
import io.concordat.engine.internal.context.ClientFrames;
import io.concordat.engine.internal.context.ReplicaContext;
import io.concordat.engine.internal.context.ReplicaLoop;
import io.concordat.engine.internal.order.clocks.GroupClock;
import io.concordat.engine.internal.order.intake.WaitingClients.Entry;
import io.concordat.engine.internal.order.intake.WaitingClients.Need;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol;
import io.concordat.runtime.internal.ChecksDates.Dates;
import io.concordat.runtime.internal.WakeUp;
import io.concordat.transport.Transport.ClientConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Turns admitted bundles into proposals and follows them until they are executed. Confined to the loop.
 *
 * <p>A leader proposes batches; while leadership is transferred they wait. The {@link Custody} handles the
 * bundles that this replica cannot propose.
 *
 * <p>Batches grow with the load: while {@link #UNSYNCED} proposals are not yet synced, or {@link BatchPace} holds
 * the next one back, only a full batch follows. Half of {@code limits.batch-bytes} counts as full. The {@link
 * WorkWindow} bounds both.
 */
public final class Batcher {
    /** However long decisions wait in queues, commands are held back no longer than this. */
    static final long LONGEST_WAIT_NANOS = 200_000_000;

    private static final int UNSYNCED = 2;
    /** Of full batches. More would only delay the bundles that arrive next. */
    private static final int MAX_UNSYNCED = 8;

    private final ReplicaContext context;
    private final Protocol protocol;
    private final WaitingClients pending;
    private final DurableProgress progress;
    private final ReplicaLoop replica;
    private final int batchBytes;
    private final Forwards forwards;
    private final FairQueue queue;
    private final Map<Long, List<Entry>> proposed = new TreeMap<>();
    private final DeadlineWatch deadlines = new DeadlineWatch();
    private final BatchPace pace = new BatchPace();
    private final WorkWindow window;
    private final Custody custody;
    private final WakeUp wakeUp;
    private final GroupClock clock;
    private long lastProposal;
    private long lastAccepted;

    private Effect.Intake intake = Effect.Intake.OPEN;

    public Batcher(
            ReplicaContext context,
            Protocol protocol,
            WaitingClients pending,
            DurableProgress progress,
            ReplicaLoop replica) {
        this.context = context;
        this.protocol = protocol;
        this.pending = pending;
        this.progress = progress;
        this.replica = replica;
        this.wakeUp = replica.newWakeUp(context.clock());
        this.clock = context.newGroupClock();
        this.window = pending.backpressure.window;
        this.forwards = new Forwards(pending);
        this.queue = new FairQueue(window, forwards::leftQueue);
        this.custody = context.everyMember()
                ? new SharedCustody(replica, protocol, pending, queue, deadlines)
                : new LeaderCustody(replica, pending, queue, deadlines);
        this.batchBytes = context.limits().batchBytes();
        window.keepTo(UnexecutedCommands.bound(context.setup().settings(), context.limits()));
    }

    private boolean leads() {
        return replica.role().role().leads();
    }

    public void bundle(Arrival arrival) {
        arrival.taken().run();
        Entry entry = pending.admit(arrival, context.now());
        if (entry != null) {
            take(entry);
        }
    }

    private void take(Entry entry) {
        ClientFrames.Refusal refusal = custody.refusal(entry.bundle(), intake);
        if (refusal != null) {
            pending.refuse(List.of(entry), refusal);
        } else {
            add(entry);
        }
    }

    /** Within a step. */
    public void forwarded(AdmittedForward forward) {
        Entry entry = leads() ? forwards.admit(forward.member(), forward.bundle(), replica.now()) : null;
        if (entry != null) {
            queue.add(entry);
        }
    }

    /** This includes the member's own bundles, which take nothing from the budgets of clients. */
    public boolean hasPending() {
        return !pending.isEmpty();
    }

    /** See {@link WaitingClients#route}. */
    public boolean route(Arrival arrival) {
        return pending.route(arrival);
    }

    private void add(Entry entry) {
        if (leads()) {
            queue.add(entry);
        } else {
            replica.step(new Event.BundlePending(entry.bundle()));
        }
    }

    /** Proposes what waits, as far as there is room. */
    public void next(long now) {
        pending.noLongerEarly().forEach(this::take);
        pending.divideCapacity();
        if (leads()) {
            propose(now);
        } else {
            custody.follow(now);
        }
    }

    private void propose(long lastStep) {
        boolean due = deadlines.due(protocol.proposableTime(lastStep));
        // Neither a bundle nor the end of a wait steps the protocol, so that time may be a whole tick old.
        long now = context.clock().monotonicNanos();
        if (protocol instanceof OverlapsProposals limited) {
            limited.overlap(window.overlap.depth(now));
        }

        while (leads() && intake.taken() && protocol.proposable()) {
            // A larger batch would save little, and take so long that Overlap would mistake its time for a queue.
            boolean full = queue.bytes() >= window.nextBatch(batchBytes / 2).bytes();
            boolean room = full
                    ? progress.unsyncedProposals() < MAX_UNSYNCED
                    : progress.unsyncedProposals() < UNSYNCED
                            && (pace.allows(now, progress.handed().index(), queue.size())
                                    || now >= window.overlapsAt(now));
            Dates dates = due || (room && queue.size() > 0) ? clock.now() : null;
            List<Entry> batch = dates != null && room && window.hasRoom() ? nextBatch() : List.of();
            if (dates == null || (batch.isEmpty() && !due)) {
                if (queue.size() > 0) {
                    wakeUp.by(lingersUntil(now));
                }
                return;
            }
            long id = ++lastProposal;
            long queued = Math.min(window.queuedNanos(), LONGEST_WAIT_NANOS);
            pace.proposed(now, batch.size(), hasSeveralSessions(batch), queued);
            wakeUp.cancel();
            if (!batch.isEmpty()) {
                proposed.put(id, batch);
            }
            if (due) {
                due = false;
                deadlines.proposed(id);
            }
            List<Bundle> bundles = new ArrayList<>(batch.size());
            for (Entry entry : batch) {
                bundles.add(entry.bundle());
            }
            progress.proposed(replica.step(new Event.Proposed(id, dates.present(), bundles)));
        }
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
            queue.take();
            if (entry.need == Need.SLOT) {
                forwards.proposed(entry);
                batch.add(entry);
                taken = taken.plus(entry.work());
            }
            entry = queue.peek(taken);
        }
        return batch;
    }

    /** Within a step. */
    public void intake(Effect.Intake change) {
        intake = change;
        if (intake.proposals() == Effect.Proposals.NO_SPACE) {
            pending.refuse(queue.drain(), Custody.NO_SPACE);
            custody.groupLacksSpace();
        }
    }

    public void diskSpace(boolean full) {
        custody.diskSpace(full);
    }

    public boolean lacksSpace() {
        return intake.proposals() == Effect.Proposals.NO_SPACE;
    }

    public void accepted(Effect.Accepted accepted) {
        Work work = Work.NONE;
        for (Entry entry : Objects.requireNonNullElse(proposed.remove(accepted.proposalId()), List.<Entry>of())) {
            work = work.plus(entry.work());
        }
        // A group of one may have decided it within the same step.
        if (accepted.index() > progress.handed().index()) {
            window.proposed(replica.now(), accepted.index(), work);
        }
        lastAccepted = accepted.index();
        pace.accepted(accepted.index());

        deadlines.accepted(accepted.proposalId(), accepted.index());
    }

    /** These entries go to the state machine. Within a step. */
    public void decided(List<LogEntry> entries) {
        for (LogEntry entry : entries) {
            window.decided(replica.now(), entry.index(), Work.of(entry.batch().bundles()));
            forwards.decided(entry.batch().bundles());
        }
    }

    /** Nothing of the proposal entered the log. Within a step. */
    public void refused(long proposalId) {
        deadlines.refused(proposalId);
        List<Entry> entries = proposed.remove(proposalId);
        if (entries != null) {
            custody.notProposed(entries, intake);
        }
    }

    /** Called when {@link ReplicaLoop#role} returns the new role. Within a step. */
    public void roleChanged(Effect.RoleChanged before) {

        pace.leaderChanged();

        window.leaderChanged();
        intake = custody.roleChanged(before, intake);
    }

    /** Not within a step. */
    public void snapshotInstalled() {
        custody.snapshotInstalled();
    }

    /** Refuses bundles that have waited too long. {@code thinLinks}: as in {@link WorkWindow#tick}. */
    public void tick(long now, boolean thinLinks) {
        window.tick(now, thinLinks);
        if (protocol instanceof RequestWatcher watcher) {
            watcher.fullBatch(window.fullBatch(Integer.MAX_VALUE));
        }
        pending.refuseLate(queue.expire(now));
    }

    /**
     * Everything up to {@code index} is executed and answered; {@code entries} are the newest part of it.
     *
     * @param newCommands how many of their commands have reached the state machine
     */
    public void applied(long index, long nextDeadline, List<LogEntry> entries, long newCommands) {
        long commands = 0;
        long now = context.clock().monotonicNanos();
        for (LogEntry entry : entries) {
            for (Bundle bundle : entry.batch().bundles()) {
                commands += bundle.count();
                Entry again = pending.settle(bundle, now);
                if (again != null) {
                    add(again);
                }
            }
        }
        window.executed(now, index, commands - newCommands);
        deadlines.applied(index, nextDeadline);
    }

    public void closed(ClientConnection connection) {
        pending.routes().closed(connection);
    }

    /** A leader proposes one more batch, with which the others learn at once that the last one is committed. */
    public void spreadCommit() {
        if (custody.leaderAnnouncesCommits()) {
            proposeEmpty();
        }
    }

    /** Returns the index of the new entry; 0 if this replica cannot propose now. Not within a step. */
    public long proposeEmpty() {
        lastAccepted = 0;
        Dates dates = clock.now();
        if (dates != null && leads() && intake.taken() && protocol.proposable()) {
            progress.proposed(replica.step(new Event.Proposed(++lastProposal, dates.present(), List.of())));
        }
        return lastAccepted;
    }

    /** As {@link #stop}. Sessions that wait only for events must ask again too, because their routes end here. */
    public void leave(ClientFrames.Refusal why) {
        pending.leadsNoMore(0);
        stop(why);
    }

    /** The replica stops; the outcome of everything pending is unknown. */
    public void stop(ClientFrames.Refusal why) {
        queue.drain();
        pending.refuseAll(why);
    }
}
