package io.concordat.engine.internal.group;

import io.concordat.api.Condition;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.LocalOverrides;
import io.concordat.config.Settings;
import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.context.GroupParts;
import io.concordat.engine.internal.context.ReplicaStart;
import io.concordat.engine.internal.epoch.BaseFetch;
import io.concordat.engine.internal.epoch.EntrySnapshot;
import io.concordat.engine.internal.epoch.EpochLinks;
import io.concordat.engine.internal.epoch.EpochMessage;
import io.concordat.engine.internal.epoch.LaterOffers;
import io.concordat.engine.internal.epoch.TailFetch;
import io.concordat.engine.internal.replica.Replica;
import io.concordat.engine.internal.snapshot.Manifest;
import io.concordat.engine.internal.snapshot.SnapshotFetch;
import io.concordat.engine.internal.snapshot.SnapshotMessage;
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
 * fetches it. Confined to the group's loop.
 */
final class EpochCatchUp {
    private final GroupParts parts;
    private final CurrentReplica current;
    private final EpochEntry entry;
    private final EpochLinks links;
    private final Consumer<Runnable> post;
    private @Nullable EpochHistory goal;
    private @Nullable TailFetch tail;
    private @Nullable BaseFetch base;
    private volatile @Nullable EpochReplay replay;

    private ReplayChoice choice;
    private boolean writesFirstSnapshot;

    /** {@code post} runs a task on the loop, from any thread. */
    EpochCatchUp(
            GroupParts parts, CurrentReplica current, EpochEntry entry, EpochLinks links, Consumer<Runnable> post) {
        this.parts = parts;
        this.current = current;
        this.entry = entry;
        this.links = links;
        this.post = post;
        this.choice = new ReplayChoice(parts);
    }

    /** At the rate of the newest epoch: the one with which the node has started may have been taken back. */
    private SnapshotFetch.Context fetching(EpochHistory known) {
        HostRuntime runtime = parts.node.setup().runtime();
        Settings agreed = Objects.requireNonNull(known.configuration()).settings();
        return new SnapshotFetch.Context(
                parts.name,
                runtime.clock(),
                runtime.pool(),
                parts.loop,
                post,
                (to, message) -> post.accept(() -> links.send(to, message)),
                TransferQueue.rate(
                        LocalOverrides.beside(agreed, parts.node.setup().settings())),
                parts.node::bulkInTransit);
    }

    /** Takes the next step towards {@code known}, which has its configuration. {@code informant} is asked first. */
    void advance(EpochHistory known, int informant) {
        if (goal != null && goal.epoch() < known.epoch()) {
            tail = null;
        }
        goal = known;
        Replica replica = current.get();
        LogTail boundary = known.boundary(known.epoch());
        // A state that differs must not become the base of the next epoch.
        boolean next = replica != null
                && !parts.standing.needsRepair()
                && replica.context.history().epoch() == known.previous(known.epoch());
        boolean arrived = next && replica != null && replica.handed().index() >= boundary.index();
        EpochReplay running = replay;
        // The old replica runs on while a replay waits for entries. After a restart of all voters, none may come.
        if (arrived && running != null && running.isFetching()) {
            abandonReplay();
        }
        if (continuesReplay(known) || continuesTransfer(known)) {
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
        if (next
                && replica != null
                && tail == null
                && (known.epoch() > 1 || parts.firstPeers.endedUnderOwnRules(known))) {
            List<Integer> sources = links.connected().stream()
                    .sorted(Comparator.comparing(node -> node != informant))
                    .toList();
            tail = new TailFetch(
                    known.into(known.epoch()).handover(),
                    replica.handed(),
                    replica.context.shares().cacheBytes() / 2,
                    sources,
                    links);
        }
        if (!next) {
            tail = null;
        }
        if (tail != null) {
            tail.tick(parts.node.now(), parts.node::bulkInTransit);
        }
        if ((tail == null || tail.failed()) && isMember(known)) {
            replaceState(known, replica);
        }
    }

    private boolean isMember(EpochHistory known) {
        return known.roster().member(parts.node.setup().self()).isPresent();
    }

    /** A replay may use the store, so nothing else happens until it has ended. */
    private boolean continuesReplay(EpochHistory known) {
        EpochReplay running = replay;
        if (running != null && isMember(known)) {
            running.tick(known, fetching(known));
            joining(known, running.progress(known));
        } else if (running != null) {
            running.abandon();
        }
        return running != null;
    }

    /** Ends the fetch of an earlier epoch's snapshot, unless it outlasts the change. */
    private boolean continuesTransfer(EpochHistory known) {
        if (base == null || base.history().epoch() == known.epoch()) {
            return false;
        }
        if (isMember(known) && outlasts(base.storeTransfer(), base.history(), known)) {
            return true;
        }
        abandonBase();
        return false;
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
        if (base == null && replica != null && outlasts(replica.storeTransfer(), replica.context.history(), known)) {
            return;
        }
        ReplayStart start = null;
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
            replay = new EpochReplay(parts, entry, links, start, new FromReplay());
            continuesReplay(known);
        }
    }

    /**
     * A newer store is arriving, and may need the space of those that a replay could not use. They belong to epochs
     * that the log will never enter, so it cannot mark them.
     */
    private void removeOvertaken(EpochHistory known) {
        EpochHistory entered = entry.entered();
        parts.snapshots.store.manifests().stream()
                .filter(each -> parts.node.epochs().isLargeStore(each.storeBytes()))
                .filter(each -> entered == null || known.epochAt(each.index() + 1) > entered.epoch())
                .filter(each -> each.index() < known.boundary(known.epoch()).index())
                .forEach(parts.snapshots::removeUnmarked);
    }

    private void joining(EpochHistory known, String step) {
        parts.conditions.raise(Condition.JOINING, "the cluster is in epoch " + known.epoch() + "; " + step);
    }

    /** After a failure, as on a full disk, the next step tries again. */
    private void writeFirstSnapshot(EpochHistory first) {
        if (writesFirstSnapshot) {
            return;
        }
        writesFirstSnapshot = true;
        parts.node.setup().runtime().pool().execute(() -> {
            try {
                EntrySnapshot written = FirstSnapshot.write(parts.snapshots.store, first);
                post.accept(() -> {
                    if (goal != null && goal.epoch() == first.epoch()) {
                        abandon();
                        entry.enter(first, written);
                    }
                });
            } catch (IOException e) {
                post.accept(() -> {
                    writesFirstSnapshot = false;
                    parts.conditions.raise(
                            Condition.JOINING, "its first snapshot cannot be written: " + e.getMessage());
                });
            }
        });
    }

    private void findStore(EpochHistory known) {
        parts.snapshots.store.checkpoints().findWith(() -> {
            Configuration newest = Objects.requireNonNull(known.configuration());
            return ReplicaStart.store(parts.node.epochs().setup(newest), parts.id);
        });
    }

    private void fetchBase(EpochHistory known) {
        if (base == null) {
            findStore(known);
            LaterOffers later = new LaterOffers(known, (snapshot, proof) -> proved(known, snapshot, proof));
            base = new BaseFetch(later, links, fetching(known), parts.snapshots.store, mark -> fetched(known, mark));
        }
        base.tick();
        joining(known, base.progress() + choice.remark());
    }

    /** A fetch may still complete after it was abandoned. */
    private void fetched(EpochHistory history, EntrySnapshot snapshot) {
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
            HostSetup setup = parts.node.epochs().setup(Objects.requireNonNull(known.configuration()));
            ProofContext keys = new ProofContext(
                    known.context(known.epoch()), setup.genesis(), parts.node.verifier(), setup.limits());
            return setup.protocol().proofs().beginAfter(keys, snapshot, proof);
        } catch (StartRefused e) {
            parts.fail("it cannot run epoch " + known.epoch() + ": " + e.getMessage());
            throw new MalformedException("the proof cannot be checked here", e);
        }
    }

    void abandon() {
        abandonBase();
        abandonReplay();
        choice = new ReplayChoice(parts);
        tail = null;
        goal = null;
    }

    private void abandonBase() {
        if (base != null) {
            base.abandon();
        }
        base = null;
    }

    private void abandonReplay() {
        EpochReplay running = replay;
        if (running != null) {
            running.abandon();
        }
        replay = null;
    }

    /** Interrupts a replay's call of the machine, so that the node can close. Any thread. */
    void stop() {

        EpochReplay running = replay;
        if (running != null) {
            running.cancel();
        }
    }

    void received(int from, Message message) {
        EpochHistory next = goal;
        long now = parts.node.now();
        EpochReplay running = replay;
        if (running != null) {
            running.received(from, message);
        } else if (message instanceof EpochMessage.Entries answer && tail != null && next != null) {
            List<LogEntry> entries = tail.received(from, answer, now);
            if (entries != null) {
                abandon();
                entry.enter(next, entries);
            }
        } else if (message instanceof EpochMessage.Offers offers && base != null) {
            base.received(from, offers);
        } else if (message instanceof EpochMessage.LaterOffer offer && base != null) {
            base.received(from, offer);
        } else if (message instanceof EpochMessage.Offers && tail != null) {
            tail.unavailable(from, now);
        } else if (message instanceof SnapshotMessage piece && base != null) {
            base.received(from, piece);
        }
    }

    private final class FromReplay implements EpochReplay.Owner {
        @Override
        public void post(Runnable task) {
            post.accept(task);
        }

        @Override
        public void wake() {
            post(() -> {
                if (goal != null) {
                    continuesReplay(goal);
                }
            });
        }

        /** If that epoch has ended meanwhile, the replay goes on. */
        @Override
        public void built(EpochHistory history, Manifest built) {
            if (goal != null && goal.epoch() == history.epoch()) {
                abandon();
                entry.enter(history, new EntrySnapshot(built.mark(), List.of()));
            }
        }

        @Override
        public void failed(String reason) {
            abandonReplay();
            choice.failed(reason);
        }
    }
}
