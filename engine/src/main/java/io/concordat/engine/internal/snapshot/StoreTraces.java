package io.concordat.engine.internal.snapshot;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.disk.SnapshotFolder;
import io.concordat.engine.internal.store.RunCounter;
import io.concordat.runtime.internal.Logs;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Tells whether another data directory has used a group's durable store, which may be on a volume of its own.
 *
 * <p>A directory notes each trace before it leaves it in the store: a checkpoint, or the number of a run. So what a
 * crash leaves is in the note, even if it lies beyond the log. Any other trace is from another log, and this one may be
 * an older copy of it. That log may need any checkpoint, even one that this log names too. So all that the store has
 * at that moment are kept, until an operator deletes their list. Indexes cannot decide that, because an older copy
 * passes them with other commands.
 *
 * <p>Both files have a title, one item on each line, and the SHA-256 of that text. Thread-safe; blocks on the disk.
 */
public final class StoreTraces {
    private static final Logger LOG = Logs.of(StoreTraces.class);
    private static final String OWN = "store-traces";
    private static final String KEPT = "other-log";
    private static final String RUN = "run ";
    private static final int MOST_BYTES = 16 << 20;

    private final SnapshotFolder folder;
    private final int group;
    private final long logEnd;
    private volatile Set<String> kept = Set.of();
    private boolean keptIsDurable = true; // under this
    private long run; // under this
    private Consumer<String> warnings = message -> {}; // under this

    /** {@code logEnd}: the last index of the group's log at this start. */
    public StoreTraces(SnapshotFolder folder, int group, long logEnd) {
        this.folder = folder;
        this.group = group;
        this.logEnd = logEnd;
    }

    /**
     * This process begins to use a store.
     *
     * @param present its checkpoints, without the empty one
     * @param unnamed those of them that no manifest names
     */
    synchronized void claim(List<String> present, List<String> unnamed, RunCounter runs) throws IOException {
        Set<String> own = read(OWN, Set.of());
        long ownRun = runIn(own);
        // Releases up to 0.13 write no note, and then only a checkpoint beyond the log is suspect.
        boolean foreign = runs.last() > ownRun
                || (own.isEmpty() ? StoreCheckpoints.newestIndex(unnamed) > logEnd : !own.containsAll(unnamed));
        Set<String> found = new TreeSet<>(present);
        if (!foreign) {
            found.retainAll(read(KEPT, Set.copyOf(present)));
        }
        kept = found;
        keptIsDurable = !foreign || found.isEmpty();
        if (!found.isEmpty()) {
            LOG.warn("group {}: {}", group, warning());
            warnings.accept(warning());
        }
        run = Math.max(ownRun, runs.last()) + 1;
        if (note(present)) {
            runs.begin(run);
        }
    }

    private static long runIn(Set<String> traces) {
        return traces.stream()
                .filter(trace -> trace.startsWith(RUN))
                .mapToLong(trace -> Long.parseLong(trace.substring(RUN.length())))
                .max()
                .orElse(0);
    }

    /**
     * Call it with all checkpoints of the store, before a new one among them is written. Returns whether the note is
     * durable. A missing note can only cause a needless warning, so a full disk does not stop the member here.
     */
    synchronized boolean note(Collection<String> checkpoints) {
        try {
            // The note makes them this directory's own, so their protection must be durable first.
            if (!keptIsDurable) {
                write(KEPT, kept);
                keptIsDurable = true;
            }
            Set<String> traces = new TreeSet<>(checkpoints);
            traces.add(RUN + run);
            write(OWN, traces);
            return true;
        } catch (IOException e) {
            LOG.warn("group {}: the checkpoints of its store cannot be noted: {}", group, e.getMessage());
            return false;
        }
    }

    /** The checkpoints that must be neither deleted nor replaced. Does not block. */
    Set<String> kept() {
        return kept;
    }

    /** {@code listener} gets the message for the operator, now or when the store is claimed. */
    synchronized void warnThrough(Consumer<String> listener) {
        warnings = listener;
        if (!kept.isEmpty()) {
            listener.accept(warning());
        }
    }

    private String warning() {
        return "another data directory has used its durable store, so the member keeps the checkpoints that the other"
                + " log may need, up to index " + StoreCheckpoints.newestIndex(kept) + ". If this data/ is an older"
                + " copy, or its volume is not mounted, stop the node now, and follow"
                + " docs/use/durable-state.md#a-missing-or-older-log. If the other log is lost or no longer needed,"
                + " delete data/snapshots/" + Integer.toUnsignedString(group) + "/" + KEPT + " and restart the node";
    }

    private void write(String file, Set<String> items) throws IOException {
        Bytes text = Bytes.utf8("concordat/" + file + "/1\n" + String.join("\n", items) + "\n");
        SmallFiles.replace(folder, file, Bytes.concat(text, Hash.of(text).bytes()));
    }

    /** Empty if there is no such file. */
    private Set<String> read(String file, Set<String> ifDamaged) throws IOException {
        try {
            Bytes content = folder.read(file, MOST_BYTES);
            Bytes text = content.slice(0, Math.max(0, content.length() - Hash.LENGTH));
            boolean intact = Bytes.concat(text, Hash.of(text).bytes()).equals(content);
            return intact ? new TreeSet<>(text.toUtf8().lines().skip(1).toList()) : ifDamaged;
        } catch (NoSuchFileException e) {
            return Set.of();
        }
    }
}
