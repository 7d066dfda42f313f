package io.concordat.engine.internal.handover;

import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Hash;
import io.concordat.change.internal.Handover;
import io.concordat.pacing.internal.TransitClock;
import io.concordat.protocol.LogWrite.LogTail;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the last entries of an epoch that has ended. They are kept in memory until their chain reaches the certified
 * hash, so their source needs no trust.  Confined to the group's loop.
 */
public final class TailFetch {
    private static final long SOURCE_NANOS = 2_000_000_000L;

    private final Handover handover;
    private final LogTail from;
    private final long mostBytes;
    private final EpochLinks links;
    private final Deque<Integer> sources;
    private final List<LogEntry> entries = new ArrayList<>();
    private final TransitClock link = new TransitClock();
    private long bytes;
    private int source;
    private long sourceSince;
    private @Nullable Long begunAt;

    /** @param from the last entry that is known to be committed here; it is before the end of the epoch */
    public TailFetch(Handover handover, LogTail from, long mostBytes, List<Integer> sources, EpochLinks links) {
        this.handover = handover;
        this.from = from;
        this.mostBytes = mostBytes;
        this.links = links;
        this.sources = new ArrayDeque<>(sources);
    }

    /** Starts, or goes on to the next source when one takes too long. An answer {@code inTransit} is awaited. */
    public void tick(long now, IntPredicate inTransit) {
        begunAt = begunAt == null ? now : begunAt;
        if (source == 0 || link.observe(now, inTransit.test(source)) - sourceSince > SOURCE_NANOS) {
            nextSource(now);
        } else if (!link.inTransit()) {
            links.send(source, new EpochMessage.FetchEntries(last()));
        }
    }

    private void nextSource(long now) {
        entries.clear();
        bytes = 0;
        sourceSince = link.observe(now, false);
        source = sources.isEmpty() ? 0 : sources.removeFirst();
        if (source != 0) {
            links.send(source, new EpochMessage.FetchEntries(last()));
        }
    }

    /** Whether no source is left. */
    public boolean failed() {
        return source == 0 && sources.isEmpty();
    }

    /** The log of {@code node} begins later. */
    public void unavailable(int node, long now) {
        if (node == source) {
            nextSource(now);
        }
    }

    /** Returns all entries up to the end of the epoch once they are proved, else null. */
    public @Nullable List<LogEntry> received(int node, EpochMessage.Entries answer, long now) {
        if (node != source) {
            return null;
        }
        long before = last();
        for (EpochMessage.ProvedEntry each : answer.entries()) {
            if (each.entry().index() == last() + 1 && last() < handover.index()) {
                entries.add(each.entry());
                bytes += each.entry().batch().heapBytes();
            }
        }
        if (last() == handover.index()) {
            if (chained()) {
                return List.copyOf(entries);
            }
            links.forged(
                    node,
                    "entries that do not lead to the end of epoch "
                            + handover.ended().epoch());
            nextSource(now);
        } else if (bytes > mostBytes) {
            nextSource(now);
        } else if (last() > before) {
            links.send(source, new EpochMessage.FetchEntries(last()));
        } else if (answer.entries().isEmpty() && begunAt != null && now - begunAt < SOURCE_NANOS) {
            // It may be about to execute them, and another one may have them already.
            sources.addLast(source);
            nextSource(now);
        }
        return null;
    }

    private long last() {
        return from.index() + entries.size();
    }

    private boolean chained() {
        Hash hash = from.hash();
        for (LogEntry entry : entries) {
            hash = LogChain.link(hash, entry.term(), entry.batch().digest(handover.ended()));
            if (!hash.equals(entry.hash())) {
                return false;
            }
        }
        return hash.equals(handover.hash());
    }
}
