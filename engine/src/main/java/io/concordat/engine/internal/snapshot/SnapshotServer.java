package io.concordat.engine.internal.snapshot;

import io.concordat.api.DurableStore.Summary;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.internal.Logs;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Sends pieces of the local snapshots to members that ask. A snapshot that is being fetched is pinned: neither it nor
 * the log after it is removed while the transfer makes progress. Thread-safe; reads in the pool.
 */
public final class SnapshotServer {
    private static final Logger LOG = Logs.of(SnapshotServer.class);

    /** A receiver asks again after a few seconds; after this time its transfer has ended. */
    static final long PINNED_NANOS = 30_000_000_000L;

    /** Pieces that are read for one member at a time. A correct member asks for fewer; more requests are dropped. */
    private static final int READS = 8;
    /** How far a member may be ahead of the rate. A correct one keeps to it, but its requests may arrive together. */
    private static final int BURST_BYTES = READS * Manifest.Chunk.MAX;

    private final SnapshotStore store;
    private final Executor pool;
    private final Clock clock;
    private final Sender sender;
    private final BackupReaders backups = new BackupReaders();
    private volatile long bytesPerSecond;
    private final TreeMap<Integer, Pin> pins = new TreeMap<>(); // under itself
    private final ConcurrentMap<Integer, AtomicInteger> reading = new ConcurrentHashMap<>();

    /** By member: when the bytes sent so far would have been sent at exactly the rate. */
    private final ConcurrentMap<Integer, Long> sentUntil = new ConcurrentHashMap<>();

    private record Pin(SnapshotId id, long at) {}

    /** Where messages go; callable from any thread, must not block. */
    public interface Sender {
        void send(int to, SnapshotMessage message);
    }

    /** {@code bytesPerSecond}: for each member; requests beyond it are dropped. */
    public SnapshotServer(SnapshotStore store, Executor pool, Clock clock, Sender sender, long bytesPerSecond) {
        this.store = store;
        this.pool = pool;
        this.clock = clock;
        this.sender = sender;
        this.bytesPerSecond = bytesPerSecond;
    }

    /** The rate of a new epoch. */
    public void limit(long rate) {
        bytesPerSecond = rate;
    }

    public void asked(int by, SnapshotMessage.Ask ask) {
        long now = clock.monotonicNanos();
        if (sentUntil.getOrDefault(by, now) - now > nanosFor(BURST_BYTES)) {
            return;
        }
        AtomicInteger busy = reading.computeIfAbsent(by, n -> new AtomicInteger());
        if (busy.incrementAndGet() > READS) {
            busy.decrementAndGet();
            return;
        }
        pool.execute(() -> {
            try {
                SnapshotMessage answer = answer(by, ask);
                if (answer instanceof SnapshotMessage.Piece piece) {
                    long cost = nanosFor(piece.content().length());
                    sentUntil.compute(by, (n, until) -> (until == null ? now : Math.max(until, now)) + cost);
                }
                sender.send(by, answer);
            } finally {
                busy.decrementAndGet();
            }
        });
    }

    private long nanosFor(int bytes) {
        return bytes * 1_000_000_000L / bytesPerSecond;
    }

    private SnapshotMessage answer(int by, SnapshotMessage.Ask ask) {
        Bytes content = piece(by, ask.index(), ask.manifest(), ask.number());
        return content == null
                ? new SnapshotMessage.Absent(ask.index(), ask.manifest(), ask.number())
                : new SnapshotMessage.Piece(ask.index(), ask.manifest(), ask.number(), content);
    }

    /** As {@link #piece}, for a backup, which asks for one piece after the other. */
    public @Nullable Bytes pieceOfBackup(SnapshotId id, int number) {
        return piece(backups.readerOf(id, number), id.index(), id.manifest(), number);
    }

    /** A chunk, or with a negative number the manifest; null if it is not here. Pins the snapshot. Blocks. */
    public @Nullable Bytes piece(int by, long index, Hash manifestHash, int number) {
        Manifest manifest = store.manifest(index, manifestHash);
        Summary durable = manifest == null ? null : manifest.store();
        int pieces = durable == null ? 0 : StoreStreams.pieces(durable.bytes());
        if (manifest == null || number >= manifest.chunks().size() + pieces) {
            return null;
        }
        synchronized (pins) {
            pins.put(by, new Pin(manifest.id(), clock.monotonicNanos()));
        }
        return content(by, manifest, number);
    }

    private @Nullable Bytes content(int by, Manifest manifest, int number) {
        if (number < 0) {
            return manifest.encode();
        }
        try {
            Summary durable = manifest.store();
            int piece = number - manifest.chunks().size();
            return durable == null || piece < 0
                    ? store.chunk(manifest, number)
                    : store.checkpoints().piece(by, manifest.index(), durable, piece);
        } catch (IOException e) {
            LOG.error(
                    "a piece of a snapshot is damaged, and is not sent to the node that asked for it: {}."
                            + " Check this node's disk",
                    e.getMessage());
            return null;
        }
    }

    /** Closes the streams of a durable store whose transfers have ended. Blocks. */
    public void closeIdleStreams() {
        Set<Integer> readers;
        synchronized (pins) {
            readers = new TreeSet<>(pins.keySet());
        }
        store.checkpoints().keepReaders(readers);
    }

    /** The index after which members that fetch a snapshot need the log; {@link Long#MAX_VALUE} if there are none. */
    public long neededAfter() {
        long needed = Long.MAX_VALUE;
        synchronized (pins) {
            // Backups have negative numbers.
            for (Pin pin : pins.tailMap(0).values()) {
                if (clock.monotonicNanos() - pin.at() <= PINNED_NANOS) {
                    needed = Math.min(needed, pin.id().index());
                }
            }
        }
        return needed;
    }

    /** The snapshots that other members are fetching from here. */
    public Set<SnapshotId> pinned() {
        Set<SnapshotId> found = new LinkedHashSet<>();
        synchronized (pins) {
            long now = clock.monotonicNanos();
            pins.values().removeIf(p -> now - p.at() > PINNED_NANOS);
            pins.values().forEach(p -> found.add(p.id()));
        }
        return found;
    }
}
