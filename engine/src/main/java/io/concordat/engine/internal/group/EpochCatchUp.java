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
import io.concordat.engine.internal.snapshot.SnapshotFetch;
import io.concordat.engine.internal.snapshot.SnapshotMessage;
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
 * entries, or is replaced by the base. Meanwhile the replica runs on. Confined to the group's loop.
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
    private boolean writesFirstSnapshot;

    /** {@code post} runs a task on the loop, from any thread. */
    EpochCatchUp(
            GroupParts parts, CurrentReplica current, EpochEntry entry, EpochLinks links, Consumer<Runnable> post) {
        this.parts = parts;
        this.current = current;
        this.entry = entry;
        this.links = links;
        this.post = post;
    }

    /** At the rate of the newest epoch: the one with which the node has started may have been taken back. */
    private SnapshotFetch.Context fetching(EpochHistory known) {
        HostRuntime runtime = parts.node.setup().runtime();
        Settings agreed = Objects.requireNonNull(known.configuration()).settings();
        return new SnapshotFetch.Context(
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
            abandon();
        }
        goal = known;
        Replica replica = current.get();
        LogTail boundary = known.boundary(known.epoch());
        if (known.epoch() == known.since() && known.floor() > 0) {
            writeFirstSnapshot(known);
            return;
        }
        // A state that differs must not become the base of the next epoch.
        boolean next = replica != null
                && !parts.standing.needsRepair()
                && replica.context.history().epoch() == known.previous(known.epoch());
        if (boundary.index() == 0
                || (next && replica != null && replica.handed().index() >= boundary.index())) {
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
        if ((tail == null || tail.failed())
                && known.roster().member(parts.node.setup().self()).isPresent()) {
            fetchBase(known);
        }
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

    private void fetchBase(EpochHistory known) {
        if (base == null) {
            parts.snapshots.store.checkpoints().findWith(() -> {
                Configuration newest = Objects.requireNonNull(known.configuration());
                return ReplicaStart.store(parts.node.epochs().setup(newest), parts.id);
            });
            LaterOffers later = new LaterOffers(known, (snapshot, proof) -> proved(known, snapshot, proof));
            base = new BaseFetch(later, links, fetching(known), parts.snapshots.store, mark -> {
                if (goal != null && goal.epoch() == known.epoch()) {
                    abandon();
                    entry.enter(known, mark);
                }
            });
        }
        base.tick();
        parts.conditions.raise(Condition.JOINING, "the cluster is in epoch " + known.epoch() + "; " + base.progress());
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
        if (base != null) {
            base.abandon();
        }
        base = null;
        tail = null;
        goal = null;
    }

    void received(int from, Message message) {
        EpochHistory next = goal;
        long now = parts.node.now();
        if (message instanceof EpochMessage.Entries answer && tail != null && next != null) {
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
}
