package io.concordat.engine.internal.snapshot;

import io.concordat.api.DurableStore.Summary;
import io.concordat.bytes.Bytes;
import io.concordat.pacing.internal.TransitClock;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Fetches the checkpoint of a durable store, after the rest of its snapshot has proved the summary. No hash names a
 * single piece, so all pieces come from one member: if the whole has another summary, that member is to blame, and the
 * next one is asked from the beginning. A member's time counts on the {@link TransitClock} of its link.
 * Confined to the replica's loop.
 */
final class StoreFetch {
    private static final Logger LOG = Logs.of(StoreFetch.class);
    private static final long TIMEOUT_NANOS = 3_000_000_000L;
    private static final long CHECK_NANOS = 250_000_000;
    private static final long STALLED_NANOS = 15_000_000_000L;
    private static final long PIN_EVERY_NANOS = SnapshotServer.PINNED_NANOS / 3;
    private static final int MANIFEST = -1;

    /** What a member may take for a piece beyond the transfer rate. It doubles whenever one was too slow. */
    private static final double FIRST_PATIENCE_NANOS = 250_000_000;

    private final SnapshotFetch.Context context;
    private final SnapshotStore store;
    private final SnapshotId id;
    private final Summary agreed;
    private final int pieces;
    private final long pieceNanos;
    private final int manifestBytes;
    private final SourcePace pace;
    private final List<Integer> members;
    private final Deque<Integer> sources;
    private final Consumer<@Nullable String> ended;
    private double patience = FIRST_PATIENCE_NANOS;
    private double lateness;
    private long pinnedAt;
    private volatile @Nullable Attempt attempt;

    private final class Attempt {
        final int node;
        final StoreSpool spool = store.newSpool();
        final Runnable hasTurn = () -> post(this, () -> pump(this));
        final TransitClock link = new TransitClock();
        SlowTransfer slowness = new SlowTransfer(context.group(), now());
        /** When each unanswered request was sent, on the clock of the link like all times but {@code mayAskAt}. */
        final TreeMap<Integer, Long> asked = new TreeMap<>();
        /** Requested and not written yet. */
        final TreeSet<Integer> open = new TreeSet<>();

        /** Moves on while the member is not asked for anything, because that time does not count against it. */
        long began = now();

        long lookedAt = began;
        int next;
        long progressAt = began;
        long mayAskAt = began;
        boolean waiting;
        boolean diskFailed;

        /** What the store reads, once all pieces have arrived. */
        @Nullable
        PieceStream importing;

        Attempt(int node) {
            this.node = node;
        }

        int written() {
            return next - open.size();
        }

        @SuppressWarnings("ReferenceEquality")
        boolean over() {
            return attempt != this;
        }
    }

    private interface Work {
        void run() throws IOException;
    }

    /** @param ended gets null when the checkpoint is verified and durable, else the reason; nothing once abandoned */
    StoreFetch(
            SnapshotFetch.Context context,
            SnapshotStore store,
            Manifest manifest,
            List<Integer> nodes,
            Consumer<@Nullable String> ended) {
        this.context = context;
        this.store = store;
        this.id = manifest.id();
        this.agreed = Objects.requireNonNull(manifest.store());
        this.pieces = StoreStreams.pieces(agreed.bytes());
        this.pieceNanos = SnapshotId.CHUNK_BYTES * 1_000_000_000L / context.bytesPerSecond();
        this.pace = new SourcePace(store.window(), context.bytesPerSecond());
        this.manifestBytes = manifest.encode().length();
        this.members = List.copyOf(nodes);
        this.sources = new ArrayDeque<>(nodes);
        this.ended = ended;
    }

    void start() {
        pin();
        askNext("no member has its durable store");
    }

    /**
     * Any request pins the snapshot and the log after it. All members must keep them: this transfer may need another
     * source, and the entries may have to come from another leader.
     */
    private void pin() {
        pinnedAt = now();
        members.forEach(node -> pace.charge(node, manifestBytes, pinnedAt));
        members.forEach(
                node -> context.sender().send(node, new SnapshotMessage.Ask(id.index(), id.manifest(), MANIFEST)));
    }

    String progress() {
        Attempt present = attempt;
        return (present == null ? 0 : present.written()) + " of " + pieces + " MiB of the durable store at "
                + id.index();
    }

    StoreTransfer transfer() {
        return new StoreTransfer(id.index(), agreed.bytes(), context.bytesPerSecond(), lateness, progress());
    }

    void abandon() {
        Attempt last = attempt;
        attempt = null;
        pace.cancel();
        if (last != null) {
            store.window().leave(last.node, last.hasTurn);
            // What a failure or a late write leaves is swept later.
            work(last, store.importer(), last.spool::delete, failure -> {});
        }
    }

    private void askNext(String otherwise) {
        abandon();
        Integer node = sources.poll();
        if (node == null) {
            ended.accept(otherwise);
            return;
        }
        LOG.info(
                "group {}: fetching the durable store at {} from node {}: {} bytes",
                context.group(),
                id.index(),
                node,
                agreed.bytes());
        Attempt next = new Attempt(node);
        attempt = next;
        look(next);
    }

    private void giveUp(Attempt failed, String why) {
        String reason = "the durable store at " + id.index() + " was not taken from node " + failed.node + ": " + why;
        LOG.warn("group {}: {}", context.group(), reason);
        askNext(reason);
    }

    void received(int from, SnapshotMessage message) {
        Attempt present = attempt;
        int number = message.number() - id.chunks();
        if (present == null
                || from != present.node
                || !message.manifest().equals(id.manifest())
                || present.asked.remove(number) == null) {
            return;
        }
        store.window().giveBack(present.node, present.hasTurn);
        if (!(message instanceof SnapshotMessage.Piece piece)) {
            giveUp(present, "that node does not have the store, or cannot read it");
        } else if (piece.content().length() != StoreStreams.length(agreed.bytes(), number)) {
            giveUp(present, "piece " + number + " has the wrong length");
        } else {
            write(present, number, piece.content());
        }
    }

    private void write(Attempt present, int number, Bytes content) {
        work(present, context.pool(), () -> present.spool.put(number, content), failure -> {
            if (failure != null) {
                waitForDisk(present, failure);
                schedule(present, TIMEOUT_NANOS, () -> write(present, number, content));
            } else {
                present.open.remove(number);
                present.slowness.arrived(content.length());
                present.progressAt = present.link.at(now());
                pump(present);
            }
        });
    }

    /** Beginning again would fill a full disk up to the same piece. */
    private void waitForDisk(Attempt present, String failure) {
        if (!present.diskFailed) {
            present.diskFailed = true;
            LOG.warn(
                    "group {}: the transfer of the durable store pauses after {}, until the disk accepts writes"
                            + " again: {}",
                    context.group(),
                    progress(),
                    failure);
        }
    }

    /** Sends as many requests as window and rate allow. */
    private void pump(Attempt present) {
        long now = now();
        while (present.next < pieces
                && (present.open.isEmpty() || present.next < present.open.first() + StoreStreams.WINDOW)) {
            long delay = now - present.mayAskAt < 0
                    ? present.mayAskAt - now
                    : pace.delay(present.node, StoreStreams.length(agreed.bytes(), present.next), now);
            if (delay > 0) {
                pumpLater(present, delay);
                return;
            }
            if (!store.window().take(present.node, present.hasTurn)) {
                return;
            }
            present.progressAt = present.asked.isEmpty() ? present.link.at(now) : present.progressAt;
            present.mayAskAt = now + pieceNanos;
            pace.asked();
            present.open.add(present.next);
            ask(present, present.next++);
        }
        if (present.written() == pieces && present.importing == null) {
            hand(present);
        }
    }

    private void pumpLater(Attempt present, long nanos) {
        if (!present.waiting) {
            present.waiting = true;
            schedule(present, nanos, () -> {
                present.waiting = false;
                pump(present);
            });
        }
    }

    private void ask(Attempt present, int number) {
        present.asked.put(number, present.link.at(now()));
        context.sender().send(present.node, new SnapshotMessage.Ask(id.index(), id.manifest(), id.chunks() + number));
    }

    private void hand(Attempt present) {
        StoreCheckpoints checkpoints = store.checkpoints();
        PieceStream content = present.spool.stream(agreed.bytes(), true, () -> present.over() || checkpoints.stopped());
        present.importing = content;
        present.slowness = new SlowTransfer(context.group(), now());
        Work receive = () -> checkpoints.receive(id.index(), agreed, content);
        work(present, store.importer(), receive, failure -> {
            if (failure != null) {
                giveUp(present, failure);
            } else {
                abandon();
                ended.accept(null);
            }
        });
    }

    /** Runs regularly. A Byzantine member must not hold up the transfer by answering just in time. */
    private void look(Attempt present) {
        if (now() - pinnedAt > PIN_EVERY_NANOS) {
            pin();
        }
        long now = present.link.observe(now(), context.inTransit().test(present.node));
        List<Integer> awaited = present.asked.isEmpty() ? List.of() : List.of(present.node);
        String cause = SlowTransfer.cause(present.link.inTransit() ? awaited : List.of(), awaited, present.waiting);
        PieceStream importing = present.importing;
        if (importing == null) {
            present.slowness.look(now(), cause, this::progress);
        } else if (present.slowness.lineIsDue(now())) {
            LOG.info(
                    "group {}: the durable store at {} has arrived, and {} of its {} MiB are imported",
                    context.group(),
                    id.index(),
                    importing.piecesRead(),
                    pieces);
        }
        present.began += present.asked.isEmpty() ? now - present.lookedAt : 0;
        present.lookedAt = now;
        double allowed = STALLED_NANOS + (patience + pieceNanos) * (present.written() + 1);
        lateness = (now - present.began) / allowed;
        if (!present.asked.isEmpty() && now - present.progressAt > STALLED_NANOS + pieceNanos) {
            giveUp(present, "it does not answer");
        } else if (!present.asked.isEmpty() && now - present.began > allowed && !sources.isEmpty()) {
            patience *= 2;
            sources.add(present.node);
            giveUp(present, "it is slow, so another member is tried");
        } else {
            // Repeating all requests would fill a slow link with copies.
            Map.Entry<Integer, Long> first = present.asked.firstEntry();
            if (first != null && now - first.getValue() > TIMEOUT_NANOS && now - present.progressAt > TIMEOUT_NANOS) {
                ask(present, first.getKey());
            }
            pump(present);
            schedule(present, CHECK_NANOS, () -> look(present));
        }
    }

    /** {@code then} gets the failure or null, on the loop, unless the attempt is over. */
    private void work(Attempt of, Executor where, Work work, Consumer<@Nullable String> then) {
        where.execute(() -> {
            try {
                work.run();
                post(of, () -> then.accept(null));
            } catch (IOException e) {
                post(of, () -> then.accept(String.valueOf(e.getMessage())));
            }
        });
    }

    private void schedule(Attempt of, long nanos, Runnable task) {
        context.timers().schedule(nanos, () -> post(of, task));
    }

    private void post(Attempt of, Runnable task) {
        context.post().accept(() -> {
            if (!of.over()) {
                task.run();
            }
        });
    }

    private long now() {
        return context.clock().monotonicNanos();
    }
}
