package io.concordat.engine.internal.order.intake;

import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.batch.internal.Work;
import io.concordat.change.internal.settings.UnexecutedCommands;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.loops.ReplicaLoop;
import io.concordat.engine.internal.order.intake.WaitingClients.Entry;
import io.concordat.engine.internal.order.intake.WaitingClients.Need;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.Protocol;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.transport.Transport.ClientConnection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * Owns each bundle from its admission until it is executed or refused. A bundle waits in the {@link FairQueue} until
 * the {@link Batcher} takes it, and its client stays among the {@link WaitingClients} until the end. While leadership
 * is transferred, bundles wait. The {@link Custody} handles those that this replica cannot propose.
 *
 * <p>Every stage of a batch is reported here, so this class also feeds the {@link WorkWindow}, the {@link
 * BatchPace} and the {@link DeadlineWatch}. Confined to the loop.
 */
public final class PendingBundles {
    final WorkWindow window;
    final FairQueue queue;
    final BatchPace pace = new BatchPace();

    private final ReplicaLoop replica;
    private final Protocol protocol;
    private final Clock clock;
    private final boolean everyMember;
    private final WaitingClients clients;
    private final Forwards forwards;
    private final Custody custody;
    private final DeadlineWatch deadlines = new DeadlineWatch();
    /** By id, the proposals that the protocol has neither accepted nor refused yet. */
    private final Map<Long, List<Entry>> proposed = new TreeMap<>();

    private Effect.Intake intake = Effect.Intake.OPEN;
    private long lastProposal;
    private long lastAccepted;
    private long lastDecided;

    public PendingBundles(
            HostSetup setup, ReplicaLoop replica, Protocol protocol, ClientFrames frames, Backpressure backpressure) {
        this.replica = replica;
        this.protocol = protocol;
        this.clock = setup.runtime().clock();
        this.everyMember = setup.protocol().replies().everyMember();
        this.window = backpressure.window;
        this.clients = new WaitingClients(frames, setup.limits(), backpressure);
        this.forwards = new Forwards(clients);
        this.queue = new FairQueue(window, forwards::leftQueue);
        this.custody = everyMember
                ? new SharedCustody(replica, protocol, clients, queue, deadlines)
                : new LeaderCustody(replica, clients, queue, deadlines);
        window.keepTo(UnexecutedCommands.bound(setup.settings(), setup.limits()));
    }

    /** Which connection gets the replies and events of a session. */
    public Routes routes() {
        return clients.routes();
    }

    /** This includes the member's own bundles, which take nothing from the budgets of clients. */
    public boolean isEmpty() {
        return clients.isEmpty();
    }

    public boolean lacksSpace() {
        return intake.proposals() == Effect.Proposals.NO_SPACE;
    }

    private boolean leads() {
        return replica.role().role().leads();
    }

    /** Whether the answer has left over the connection of {@code arrival} already; see {@link UnaskedAnswers}. */
    public boolean crossesAnswer(Arrival arrival) {
        return everyMember && routes().crossesAnswer(arrival);
    }

    /** See {@link WaitingClients#route}. */
    public boolean route(Arrival arrival) {
        return clients.route(arrival);
    }

    public void add(Arrival arrival) {
        arrival.taken().run();
        Entry entry = clients.admit(arrival, clock.monotonicNanos());
        if (entry != null) {
            take(entry);
        }
    }

    private void take(Entry entry) {
        ClientFrames.Refusal refusal = custody.refusal(entry.bundle(), intake);
        if (refusal != null) {
            clients.refuse(List.of(entry), refusal);
        } else {
            order(entry);
        }
    }

    private void order(Entry entry) {
        if (leads()) {
            queue.add(entry);
        } else {
            replica.step(new Event.BundlePending(entry.bundle()));
        }
    }

    /** Within a step. */
    public void forwarded(Effect.Forwarded forward) {
        Entry entry = leads() ? forwards.admit(forward.member(), forward.bundle(), replica.now()) : null;
        if (entry != null) {
            queue.add(entry);
        }
    }

    /** Before the next batch is cut. */
    public void afterInputs(long lastStep) {
        clients.noLongerEarly().forEach(this::take);
        clients.divideCapacity();
        if (!leads()) {
            custody.follow(lastStep);
        } else {
            protocol.overlap(window.overlap.depth(clock.monotonicNanos()));
        }
    }

    boolean mayPropose() {
        return leads() && intake.taken() && protocol.proposable();
    }

    /** Whether a deadline needs a batch, even an empty one. */
    boolean isDue(long lastStep) {
        return deadlines.due(protocol.proposableTime(lastStep));
    }

    /** As {@link Custody#leaderAnnouncesCommits}. */
    boolean leaderAnnouncesCommits() {
        return custody.leaderAnnouncesCommits();
    }

    /** Takes the next entry from the queue, and returns whether it still needs a place in the batch. */
    boolean takeForBatch() {
        Entry entry = queue.take();
        boolean needsSlot = entry.need == Need.SLOT;
        if (needsSlot) {
            forwards.proposed(entry);
        }
        return needsSlot;
    }

    /** Returns the id under which {@code batch} is to be proposed. {@code due}: as {@link #isDue}. */
    long proposing(List<Entry> batch, boolean due) {
        long id = ++lastProposal;
        lastAccepted = 0;
        if (!batch.isEmpty()) {
            proposed.put(id, batch);
        }
        if (due) {
            deadlines.proposed(id);
        }
        return id;
    }

    /** The index of the last proposal; 0 unless the protocol has accepted it. */
    long lastAccepted() {
        return lastAccepted;
    }

    /** Within a step. */
    public void accepted(Effect.Accepted accepted) {
        Work work = Work.NONE;
        for (Entry entry : Objects.requireNonNullElse(proposed.remove(accepted.proposalId()), List.<Entry>of())) {
            work = work.plus(entry.work());
        }
        // A group of one may have decided it within the same step.
        if (accepted.index() > lastDecided) {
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
            lastDecided = entry.index();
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

    /**
     * Everything up to {@code index} is executed and answered; {@code entries} are the newest part of it.
     *
     * @param newCommands how many of their commands have reached the state machine
     */
    public void applied(long index, long nextDeadline, List<LogEntry> entries, long newCommands) {
        long commands = 0;
        long now = clock.monotonicNanos();
        for (LogEntry entry : entries) {
            for (Bundle bundle : entry.batch().bundles()) {
                commands += bundle.count();
                Entry again = clients.settle(bundle, now);
                if (again != null) {
                    order(again);
                }
            }
        }
        window.executed(now, index, commands - newCommands);
        deadlines.applied(index, nextDeadline);
    }

    public void closed(ClientConnection connection) {
        routes().closed(connection);
    }

    /** Refuses bundles that have waited too long. {@code thinLinks}: as in {@link WorkWindow#tick}. */
    public void tick(long now, boolean thinLinks) {
        window.tick(now, thinLinks);
        Work full = window.fullBatch(Integer.MAX_VALUE);
        protocol.fullBatch(full.commands(), full.bytes());
        clients.refuseLate(queue.expire(now));
    }

    /** Within a step. */
    public void intake(Effect.Intake change) {
        intake = change;
        if (lacksSpace()) {
            clients.refuse(queue.drain(), Custody.NO_SPACE);
            custody.groupLacksSpace();
        }
    }

    public void diskSpace(boolean full) {
        custody.diskSpace(full);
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

    /** As {@link #stop}. Sessions that wait only for events must ask again too, because their routes end here. */
    public void leave(ClientFrames.Refusal why) {
        clients.leadsNoMore(0);
        stop(why);
    }

    /** The replica stops; the outcome of everything pending is unknown. */
    public void stop(ClientFrames.Refusal why) {
        queue.drain();
        clients.refuseAll(why);
    }
}
