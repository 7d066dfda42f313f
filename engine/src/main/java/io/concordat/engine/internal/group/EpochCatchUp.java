package io.concordat.engine.internal.group;

import io.concordat.api.Condition;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.settings.LocalOverrides;
import io.concordat.config.Settings;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.epoch.kept.GroupStorage;
import io.concordat.engine.internal.epoch.start.FirstEpochPeers;
import io.concordat.engine.internal.epoch.start.ReplicaStart;
import io.concordat.engine.internal.group.CatchUpWay.RollingForward;
import io.concordat.engine.internal.group.CatchUpWay.Tail;
import io.concordat.engine.internal.group.CatchUpWay.Transfer;
import io.concordat.engine.internal.group.CatchUpWay.WritingFirst;
import io.concordat.engine.internal.handover.BaseFetch;
import io.concordat.engine.internal.handover.EntrySnapshot;
import io.concordat.engine.internal.handover.EpochHost;
import io.concordat.engine.internal.handover.EpochLinks;
import io.concordat.engine.internal.handover.LaterOffers;
import io.concordat.engine.internal.handover.TailFetch;
import io.concordat.engine.internal.health.ReplicaHealth;
import io.concordat.engine.internal.loops.GroupLoops;
import io.concordat.engine.internal.order.intake.NodeBuffers;
import io.concordat.engine.internal.order.peers.NodeCrypto;
import io.concordat.engine.internal.replica.Replica;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.SnapshotFetch;
import io.concordat.engine.internal.snapshot.StoreTransfer;
import io.concordat.engine.internal.snapshot.TransferQueue;
import io.concordat.error.StartRefused;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.Message;
import io.concordat.protocol.ProofRules.ProofContext;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.runtime.HostRuntime;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gets the state at the beginning of the newest known epoch, in the cheapest way: the replica has it, lacks a few
 * entries, or is replaced by the base. A member with a large store builds that base itself if it can, and any other
 * fetches it. {@link CatchUpWay} names these ways. Confined to the group's loop.
 */
final class EpochCatchUp {
    private final HostSetup local;
    private final NodeCrypto crypto;
    private final GroupLoops loops;
    private final RollForwardRules rules;
    private final NodeBuffers buffers;
    private final ReplicaHealth health;
    private final GroupStorage storage;
    private final EpochHost epochs;
    private final FirstEpochPeers firstPeers;
    private final CurrentReplica current;
    private final EpochEntry entry;
    private final EpochLinks links;
    private final Consumer<Runnable> post;
    private @Nullable EpochHistory goal;
    private volatile CatchUpWay way = new CatchUpWay.Undecided();
    private RollForwardChoice choice;

    /** No source had the tail that leads to the goal, so it is not requested again. */
    private boolean tailFailed;

    record Parts(
            HostSetup local,
            NodeCrypto crypto,
            NodeBuffers buffers,
            GroupLoops loops,
            ReplicaHealth health,
            RollForwardRules rules) {}

    /** {@code post} runs a task on the loop, from any thread. */
    EpochCatchUp(CurrentReplica current, EpochEntry entry, EpochLinks links, Consumer<Runnable> post, Parts parts) {
        this.local = parts.local();
        this.crypto = parts.crypto();
        this.loops = parts.loops();
        this.rules = parts.rules();
        this.buffers = parts.buffers();
        this.health = parts.health();
        this.storage = parts.rules().storage();
        this.epochs = parts.rules().epochs();
        this.firstPeers = parts.rules().firstPeers();
        this.current = current;
        this.entry = entry;
        this.links = links;
        this.post = post;
        this.choice = new RollForwardChoice(rules, loops);
    }

    /** At the rate of the newest epoch: the one with which the node has started may have been taken back. */
    private SnapshotFetch.Context fetching(EpochHistory known) {
        HostRuntime runtime = local.runtime();
        Settings agreed = Objects.requireNonNull(known.configuration()).settings();
        return new SnapshotFetch.Context(
                storage.name,
                runtime.clock(),
                runtime.pool(),
                loops.protocol,
                post,
                (to, message) -> post.accept(() -> links.send(to, message)),
                TransferQueue.rate(LocalOverrides.beside(agreed, local.settings())),
                local::bulkInTransit);
    }

    /** Takes the next step towards {@code known}, which has its configuration. {@code informant} is asked first. */
    void advance(EpochHistory known, int informant) {
        if (goal != null && goal.epoch() < known.epoch()) {
            forgetTail();
            way = way.end(new WritingFirst());
        }
        goal = known;
        Replica replica = current.get();
        LogTail boundary = known.boundary(known.epoch());
        // A state that differs must not become the base of the next epoch.
        boolean next = replica != null
                && !health.standing.needsRepair()
                && replica.epoch.history().epoch() == known.previous(known.epoch());
        boolean arrived = next && replica != null && replica.handed().index() >= boundary.index();
        // The old replica runs on while a roll-forward waits for entries. After a restart of all voters, none may come.
        if (arrived && way instanceof RollingForward rolling && rolling.run().isFetching()) {
            abandonRollForward();
        }
        if (continuesRollForward(known) || continuesTransfer(known)) {
            return;
        }
        if (known.epoch() == known.since() && known.floor() > 0) {
            writeFirstSnapshot(known);
            return;
        }
        if (boundary.index() == 0 || arrived) {
            abandon();
            entry.enter(known, List.of());
            return;
        }
        if (!next || replica == null) {
            forgetTail();
        } else if (way.tail() == null && !tailFailed && (known.epoch() > 1 || firstPeers.endedUnderOwnRules(known))) {
            beginTail(known, replica, informant);
        }
        if (!continuesTail() && isMember(known)) {
            replaceState(known, replica);
        }
    }

    private void beginTail(EpochHistory known, Replica replica, int informant) {
        List<Integer> sources = links.connected().stream()
                .sorted(Comparator.comparing(node -> node != informant))
                .toList();
        TailFetch fetch = new TailFetch(
                known.into(known.epoch()).handover(),
                replica.handed(),
                buffers.shares().cacheBytes() / 2,
                sources,
                links);
        way = way.begin(new Tail(fetch, entries -> {
            EpochHistory reached = Objects.requireNonNull(goal);
            abandon();
            entry.enter(reached, entries);
        }));
    }

    private boolean continuesTail() {
        Tail tail = way.tail();
        if (tail == null) {
            return false;
        }
        tail.fetch().tick(loops.now(), local::bulkInTransit);
        tailFailed = tail.fetch().failed();
        if (tailFailed) {
            way = way.end(tail);
        }
        return !tailFailed;
    }

    private void forgetTail() {
        way = way.end(way.tail());
        tailFailed = false;
    }

    private boolean isMember(EpochHistory known) {
        return known.roster().member(local.self()).isPresent();
    }

    /** A roll-forward may use the store, so nothing else happens until it has ended. */
    private boolean continuesRollForward(EpochHistory known) {
        if (!(way instanceof RollingForward rolling)) {
            return false;
        }
        if (isMember(known)) {
            rolling.run().tick(known, fetching(known));
            joining(known, rolling.run().progress(known));
        } else {
            rolling.run().abandon();
        }
        return true;
    }

    /** Ends the fetch of an earlier epoch's snapshot, unless it outlasts the change. */
    private boolean continuesTransfer(EpochHistory known) {
        BaseFetch base = base();
        if (base == null || base.history().epoch() == known.epoch()) {
            return false;
        }
        if (isMember(known) && outlasts(base.storeTransfer(), base.history(), known)) {
            return true;
        }
        abandonBase();
        return false;
    }

    private @Nullable BaseFetch base() {
        Transfer transfer = way.transfer();
        return transfer == null ? null : transfer.fetch();
    }

    private boolean outlasts(@Nullable StoreTransfer transfer, EpochHistory begunIn, EpochHistory known) {
        if (transfer == null
                || !choice.outlasts(transfer, begunIn, known, fetching(known).bytesPerSecond())) {
            return false;
        }
        joining(known, "it has fetched " + transfer.progress() + choice.remark());
        return true;
    }

    private void replaceState(EpochHistory known, @Nullable Replica replica) {
        BaseFetch base = base();
        if (base == null && replica != null && outlasts(replica.storeTransfer(), replica.epoch.history(), known)) {
            return;
        }
        RollForwardStart start = null;
        if (base == null || base.storeTransfer() == null) {
            start = choice.start(replica, entry.entered(), known);
        } else {
            choice.reportObstacle();
            removeOvertaken(known);
        }
        if (base == null && choice.obstacleMayPass()) {
            joining(known, "it waits for the other members to connect");
        } else if (start == null) {
            fetchBase(known);
        } else {
            abandonBase();
            findStore(known);
            RollForwardState state = new RollForwardState(rules, health, crypto.verifier);
            RollForward.Parts parts = new RollForward.Parts(rules, loops, state, local, entry, links);
            way = way.begin(new RollingForward(new RollForward(start, new FromRollForward(), parts)));
            continuesRollForward(known);
        }
    }

    /**
     * A newer store is arriving, and may need the space of those that a roll-forward could not use. They belong to
     * epochs that the log will never enter, so it cannot mark them.
     */
    private void removeOvertaken(EpochHistory known) {
        EpochHistory entered = entry.entered();
        storage.store.manifests().stream()
                .filter(each -> storage.isLargeStore(each.storeBytes()))
                .filter(each -> entered == null || known.epochAt(each.index() + 1) > entered.epoch())
                .filter(each -> each.index() < known.boundary(known.epoch()).index())
                .forEach(storage.snapshots::removeUnmarked);
    }

    private void joining(EpochHistory known, String step) {
        health.conditions.raise(Condition.JOINING, "the cluster is in epoch " + known.epoch() + "; " + step);
    }

    /** After a failure, as on a full disk, the next step tries again. */
    private void writeFirstSnapshot(EpochHistory first) {
        if (way instanceof WritingFirst) {
            return;
        }
        way = way.begin(new WritingFirst());
        local.runtime().pool().execute(() -> {
            try {
                EntrySnapshot written = FirstSnapshot.write(storage.store, first);
                post.accept(() -> {
                    if (goal != null && goal.epoch() == first.epoch()) {
                        abandon();
                        entry.enter(first, written);
                    }
                });
            } catch (IOException e) {
                post.accept(() -> {
                    way = way.end(new WritingFirst());
                    health.conditions.raise(
                            Condition.JOINING, "its first snapshot cannot be written: " + e.getMessage());
                });
            }
        });
    }

    private void findStore(EpochHistory known) {
        storage.store.checkpoints().findWith(() -> {
            Configuration newest = Objects.requireNonNull(known.configuration());
            return ReplicaStart.store(epochs.setup(newest), storage.id);
        });
    }

    private void fetchBase(EpochHistory known) {
        BaseFetch base = base();
        if (base == null) {
            findStore(known);
            LaterOffers later = new LaterOffers(known, (snapshot, proof) -> proved(known, snapshot, proof));
            base = new BaseFetch(later, links, fetching(known), storage.store, mark -> fetched(known, mark));
            way = way.begin(new Transfer(base));
        }
        base.tick();
        joining(known, base.progress() + choice.remark());
    }

    /** A fetch may still complete after it was abandoned. */
    private void fetched(EpochHistory history, EntrySnapshot snapshot) {
        BaseFetch base = base();
        if (base == null || goal == null || base.history().epoch() != history.epoch()) {
            return;
        }
        if (goal.epoch() == history.epoch()) {
            abandon();
            entry.enter(history, snapshot);
        } else {
            abandonBase();
            choice.fetched(history);
        }
    }

    private List<RecordOp.Put> proved(EpochHistory known, SnapshotId snapshot, Bytes proof) throws MalformedException {
        try {
            HostSetup setup = epochs.setup(Objects.requireNonNull(known.configuration()));
            ProofContext keys =
                    new ProofContext(known.context(known.epoch()), setup.genesis(), crypto.verifier, setup.limits());
            return setup.protocol().proofs().beginAfter(keys, snapshot, proof);
        } catch (StartRefused e) {
            health.fail("it cannot run epoch " + known.epoch() + ": " + e.getMessage());
            throw new MalformedException("the proof cannot be checked here", e);
        }
    }

    void abandon() {
        abandonBase();
        abandonRollForward();
        way = new CatchUpWay.Undecided();
        choice = new RollForwardChoice(rules, loops);
        tailFailed = false;
        goal = null;
    }

    private void abandonBase() {
        Transfer transfer = way.transfer();
        if (transfer != null) {
            transfer.fetch().abandon();
            way = way.end(transfer);
        }
    }

    private void abandonRollForward() {
        if (way instanceof RollingForward rolling) {
            rolling.run().abandon();
            way = way.end(rolling);
        }
    }

    /** Interrupts a roll-forward's call of the machine, so that the node can close. Any thread. */
    void stop() {
        if (way instanceof RollingForward rolling) {
            rolling.run().cancel();
        }
    }

    void received(int from, Message message) {
        way.received(from, message, loops.now());
    }

    private final class FromRollForward implements RollForward.Owner {
        @Override
        public void post(Runnable task) {
            post.accept(task);
        }

        @Override
        public void wake() {
            post(() -> {
                if (goal != null) {
                    continuesRollForward(goal);
                }
            });
        }

        /** If that epoch has ended meanwhile, the roll-forward goes on. */
        @Override
        public void built(EpochHistory history, Manifest built) {
            if (goal != null && goal.epoch() == history.epoch()) {
                abandon();
                entry.enter(history, new EntrySnapshot(built.mark(), List.of()));
            }
        }

        @Override
        public void failed(String reason) {
            abandonRollForward();
            choice.failed(reason);
        }
    }
}
