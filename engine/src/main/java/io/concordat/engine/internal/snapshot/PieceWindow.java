package io.concordat.engine.internal.snapshot;

import io.concordat.pacing.internal.Allowance;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Bounds the pieces of durable stores that all groups of a node await from one member. They share a connection, which
 * drops what its buffer does not hold. Transfers take turns. Each is known by the task that tells it to try again,
 * which must not block. The groups also share the rate of each member, through {@link SourcePace}. Thread-safe.
 */
public final class PieceWindow {
    private static final int PIECES = 6;

    /** Half of what a source allows, because requests may arrive closer together than they were sent. */
    private static final long BURST_BYTES = (long) TransferQueue.READS * Manifest.Chunk.MAX / 2;

    private final Map<Integer, Source> sources = new TreeMap<>();

    private static final class Source {
        private final Map<Runnable, Integer> taken = new HashMap<>();
        private final Set<Runnable> waiting = new LinkedHashSet<>();
        private final Allowance rate = new Allowance(0, BURST_BYTES);
        private int free = PIECES;

        void wakeFirst() {
            if (free > 0 && !waiting.isEmpty()) {
                waiting.iterator().next().run();
            }
        }
    }

    synchronized Allowance rate(int node, long bytesPerSecond) {
        Allowance rate = sources.computeIfAbsent(node, same -> new Source()).rate;
        rate.setRate(bytesPerSecond);
        return rate;
    }

    /** Whether the transfer may ask {@code node} for a piece. If not, it must try again when it is told to. */
    synchronized boolean take(int node, Runnable transfer) {
        Source source = sources.computeIfAbsent(node, same -> new Source());
        source.waiting.add(transfer);
        if (source.free == 0 || !source.waiting.iterator().next().equals(transfer)) {
            return false;
        }
        source.waiting.remove(transfer);
        source.taken.merge(transfer, 1, Integer::sum);
        source.free--;
        source.wakeFirst();
        return true;
    }

    /** A piece has arrived. */
    synchronized void giveBack(int node, Runnable transfer) {
        Source source = sources.get(node);
        if (source != null) {
            source.taken.merge(transfer, -1, Integer::sum);
            source.free++;
            source.wakeFirst();
        }
    }

    /** The transfer has ended. */
    synchronized void leave(int node, Runnable transfer) {
        Source source = sources.get(node);
        if (source != null) {
            Integer taken = source.taken.remove(transfer);
            source.free += taken == null ? 0 : taken;
            source.waiting.remove(transfer);
            source.wakeFirst();
        }
    }
}
