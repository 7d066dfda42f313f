package io.concordat.engine.internal.handover;

import io.concordat.batch.LogEntry;
import io.concordat.change.internal.Handover;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.engine.internal.snapshot.ScratchQueue;
import io.concordat.engine.internal.snapshot.SnapshotFetch;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.Message;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the entries of ended epochs, one epoch at a time. Only a whole chain can be checked, so all its entries come
 * from one source. Each connected member gets one attempt for each epoch, unless all are silent. Confined to the
 * group's loop.
 */
public final class EpochFetch {
    private static final long REPEAT_NANOS = 250_000_000;
    private static final int READ_BYTES = 1 << 20;

    /** A refusal names no request, so it may be meant for an earlier one, or for the old replica. */
    private static final int REFUSALS = 3;

    /** For so long a broken link may still count as connected. */
    private static final long OUTAGE_NANOS = 30_000_000_000L;

    private static final String SILENT = "is silent or too slow";

    private final EpochLinks links;
    private final SnapshotStore store;
    private final RecordLog ownLog;
    private final Runnable attemptEnded;

    /** Why each source has failed in this epoch. */
    private final Map<Integer, String> failures = new TreeMap<>();

    /**
     * The time that each source has taken in all epochs. The one with the least is asked first, so a faulty one cannot
     * slow every epoch down by answering just in time.
     */
    private final Map<Integer, Long> spentNanos = new TreeMap<>();

    private @Nullable Attempt attempt;
    private @Nullable Long allSilentAt;

    /** The entries after {@code from}, up to {@code end}, unless they exceed {@code mostBytes}. */
    public record Wanted(LogTail from, Handover end, long mostBytes, int batchBytes, SnapshotFetch.Context context) {
        long now() {
            return context.clock().monotonicNanos();
        }
    }

    private final class Attempt {
        final int source;
        final Wanted wanted;
        final EntryChain chain;
        final SourceDeadline deadline;
        final long begunAt;
        long askedAt;
        int refusals;

        /** The pool has the chain. */
        boolean appending;

        Attempt(int source, Wanted wanted) {
            this.source = source;
            this.wanted = wanted;
            this.begunAt = wanted.now();
            this.chain = new EntryChain(wanted.end(), wanted.from(), new ScratchQueue(store));
            this.deadline = new SourceDeadline(wanted.now(), wanted.context().bytesPerSecond(), wanted.batchBytes());
        }
    }

    private interface Entries {
        List<LogEntry> get() throws IOException;
    }

    /** {@code attemptEnded} asks for an early {@link #poll}, but must not call it. */
    public EpochFetch(EpochLinks links, SnapshotStore store, RecordLog ownLog, Runnable attemptEnded) {
        this.attemptEnded = attemptEnded;
        this.links = links;
        this.store = store;
        this.ownLog = ownLog;
    }

    /**
     * Returns the entries once they are proved, and null until then. Call {@link #reset} before the next epoch.
     *
     * @throws IOException when no source is left
     */
    public @Nullable EntryChain poll(Wanted wanted) throws IOException {
        Attempt present = attempt;
        if (links.connected().isEmpty()) {
            reset(); // no source is to blame, and a transfer would have none either
        } else if (present == null) {
            excuseOutage(wanted.now());
            attempt = new Attempt(nextSource(), wanted);
            proceed(attempt);
        } else if (!present.appending && present.chain.isProved()) {
            charge(present);
            return present.chain;
        } else if (!present.appending) {
            boolean inTransit = wanted.context().inTransit().test(present.source);
            if (present.deadline.hasPassed(wanted.now(), inTransit)) {
                giveUp(present, SILENT);
            } else if (!inTransit && wanted.now() - present.askedAt > REPEAT_NANOS) {
                proceed(present);
            }
        }
        return null;
    }

    /** If all sources are silent, this member is probably cut off, and that must not cost it its store. */
    private void excuseOutage(long now) {
        if (links.connected().stream()
                .allMatch(node -> failures.getOrDefault(node, "").endsWith(SILENT))) {
            allSilentAt = allSilentAt == null ? now : allSilentAt;
            if (now - allSilentAt < OUTAGE_NANOS) {
                failures.clear();
            }
        }
    }

    private int nextSource() throws IOException {
        return links.connected().stream()
                .filter(node -> !failures.containsKey(node))
                .min(Comparator.comparingLong(node -> spentNanos.getOrDefault(node, 0L)))
                .orElseThrow(() -> new IOException(
                        "no member has sent the entries (" + String.join("; ", failures.values()) + ")"));
    }

    private void proceed(Attempt present) {
        if (present.chain.isProved()) {
            attemptEnded.run();
        } else if (present.chain.isComplete()) {
            giveUp(present, "has sent entries that do not lead from this member's to the handover");
        } else if (present.chain.bytes() > present.wanted.mostBytes()) {
            giveUp(present, "has sent more than the store's size");
        } else {
            present.askedAt = present.wanted.now();
            links.send(present.source, new EpochMessage.FetchEntries(present.chain.lastIndex()));
        }
    }

    public void received(int from, Message message) {
        Attempt present = attempt;
        if (present == null || from != present.source || present.appending || present.chain.isComplete()) {
            return;
        }
        long next = present.chain.lastIndex() + 1;
        if (message instanceof EpochMessage.Entries answer) {
            List<LogEntry> entries = answer.entries().stream()
                    .map(EpochMessage.ProvedEntry::entry)
                    .toList();
            if (entries.stream().anyMatch(entry -> entry.index() == next)) {
                present.refusals = 0;
                append(present, () -> entries);
            }
        } else if (message instanceof EpochMessage.Offers && ++present.refusals >= REFUSALS) {
            // The others keep only what this member has not reported as executed. After a crash, its state is older.
            append(present, () -> ownLog.read(next, present.wanted.end().index(), READ_BYTES));
        }
    }

    private void append(Attempt present, Entries entries) {
        long index = present.chain.lastIndex();
        long bytes = present.chain.bytes();
        long began = present.wanted.now();
        SnapshotFetch.Context context = present.wanted.context();
        present.appending = true;
        context.pool().execute(() -> {
            String failure = tryToAppend(present.chain, entries);
            context.post().accept(() -> {
                present.appending = false;
                if (failure != null) {
                    giveUp(present, failure);
                } else if (present.equals(attempt)) {
                    long now = present.wanted.now();
                    present.deadline.paused(now - began);
                    present.deadline.received(now, present.chain.lastIndex() - index, present.chain.bytes() - bytes);
                    proceed(present);
                }
            });
        });
    }

    private static @Nullable String tryToAppend(EntryChain chain, Entries entries) {
        try {
            List<LogEntry> found = entries.get();
            chain.append(found);
            return found.isEmpty() ? "has not kept them" : null;
        } catch (IOException e) {
            return "was asked in vain, because this member's disk has failed: " + e.getMessage();
        }
    }

    private void giveUp(Attempt failed, String why) {
        if (failed.equals(attempt)) {
            charge(failed);
            failures.put(failed.source, "node " + failed.source + " " + why);
            endAttempt();
            attemptEnded.run();
        }
    }

    private void charge(Attempt ended) {
        spentNanos.merge(ended.source, ended.wanted.now() - ended.begunAt, Long::sum);
    }

    private void endAttempt() {
        if (attempt != null) {
            attempt.wanted.context().pool().execute(attempt.chain::close);
            attempt = null;
        }
    }

    /** Deletes what was fetched. */
    public void reset() {
        endAttempt();
        failures.clear();
        allSilentAt = null;
    }
}
