package io.concordat.engine.internal.snapshot;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.SnapshotFolder;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.engine.internal.state.store.RunCounter;
import io.concordat.error.ErrorCode;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.slf4j.Logger;

/**
 * Tells whether another data directory has used a group's durable store, which may be on a volume of its own.
 *
 * <p>A directory notes each trace before it leaves it in the store: a checkpoint, or the number of a run. So what a
 * crash leaves is in the note, even if it lies beyond the log. Any other trace is from another log, and this one may be
 * an older copy of it. That log may need any checkpoint, even one that this log names too. So all that the store has
 * at that moment are kept, until an operator discards their list. Indexes cannot decide that, because an older copy
 * passes them with other commands.
 *
 * <p>A log that newly finds such traces must be confirmed by the other members. The list says so until the node has
 * stored that as a state loss. Meanwhile the directory does not count its run, so that the real log finds no trace.
 *
 * <p>The note also has earlier checkpoints, because the store may return in an earlier state: as an older copy, or as
 * a volume that was not mounted for a while.
 *
 * <p>Both files have a title, one item on each line, and the SHA-256 of that text. Thread-safe; blocks on the disk.
 */
public final class StoreTraces {
    private static final Logger LOG = Logs.of(StoreTraces.class);
    private static final String OWN = "store-traces";
    /** The list of the checkpoints that are kept for another log. */
    public static final String KEPT = "other-log";

    /** Why the store of a removed group stays. */
    public static final String NOT_ERASED = "another data directory has used it, and that log may still need it. See"
            + " docs/use/durable-state.md#a-missing-or-older-log, and `concordat discard other-log`";

    private static final String RUN = "run ";
    private static final String EARLIER = "earlier ";
    private static final String AWAY = "away ";
    /** An item of {@link #KEPT}. Releases up to 0.15 take it for a checkpoint that the store lacks. */
    private static final String UNCONFIRMED = "log unconfirmed";

    private static final int MOST_REMEMBERED = 100;
    private static final int MOST_BYTES = 16 << 20;

    private final SnapshotFolder folder;
    private final int group;
    private final long logEnd;
    private final BooleanSupplier stateLost;
    private volatile Set<String> kept = Set.of();
    private volatile boolean found;
    private boolean keptIsDurable = true; // under this
    private boolean unconfirmed; // under this
    private final AtomicBoolean unreported = new AtomicBoolean();
    private volatile Runnable finder = () -> {};

    /** The run that the note has, and the one that this process counts with its first trace. */
    private long run; // under this

    private long nextRun; // under this

    /** The counter of the store, until it has this run. */
    private RunCounter uncounted = RunCounter.NONE; // under this

    /** The newest of all checkpoints that were ever noted. Names ascend with their indexes. */
    private final TreeSet<String> earlier = new TreeSet<>(); // under this

    /** The last checkpoints of stores that a start has found replaced. They may return however late. */
    private final TreeSet<String> away = new TreeSet<>(); // under this

    private Consumer<String> warnings = message -> {}; // under this

    /** For a log that will not vote again. */
    public StoreTraces(SnapshotFolder folder, int group, long logEnd) {
        this(folder, group, logEnd, () -> true);
    }

    /**
     * @param logEnd the last index of the group's log at this start
     * @param stateLost whether that log waits for the other members already
     */
    public StoreTraces(SnapshotFolder folder, int group, long logEnd, BooleanSupplier stateLost) {
        this.stateLost = stateLost;
        this.folder = folder;
        this.group = group;
        this.logEnd = logEnd;
    }

    /** Whether {@code folder} has a list of checkpoints that are kept for another log. */
    public static boolean keepsOtherLog(SnapshotFolder folder) throws IOException {
        return folder.list().contains(KEPT);
    }

    /**
     * The groups whose stores may be emptied if they are found under a name: the {@code removed} ones. But while a
     * group keeps checkpoints for another log, none is, because that log may have given their numbers to other groups.
     */
    public static IntPredicate abandoned(Disk disk, IntPredicate removed) {
        return group -> {
            try {
                if (!removed.test(group)) {
                    return false;
                }
                for (int each : disk.groups()) {
                    if (keepsOtherLog(disk.snapshots(each))) {
                        return false;
                    }
                }
                return true;
            } catch (IOException e) {
                LOG.warn("The store of a removed group stays, because data/ cannot be read: {}", e.getMessage());
                return false;
            }
        };
    }

    /**
     * This process begins to use a store.
     *
     * @param present its checkpoints, without the empty one
     * @param unnamed the checkpoints among them that no manifest names
     */
    synchronized void claim(List<String> present, List<String> unnamed, RunCounter runs) throws IOException {
        Set<String> own = read(OWN, Set.of());
        long ownRun = marked(RUN, own).stream().mapToLong(Long::parseLong).max().orElse(0);
        List<String> last = own.stream().filter(trace -> !trace.contains(" ")).toList();
        earlier.addAll(last);
        earlier.addAll(marked(EARLIER, own));
        away.addAll(marked(AWAY, own));
        boolean allNoted = unnamed.stream().allMatch(name -> earlier.contains(name) || away.contains(name));
        if (Collections.disjoint(last, present)) {
            away.addAll(last);
        }
        // Releases up to 0.13 write no note, and then only a checkpoint beyond the log is suspect.
        boolean foreign =
                runs.last() > ownRun || (own.isEmpty() ? StoreCheckpoints.newestIndex(unnamed) > logEnd : !allNoted);
        Set<String> listed = read(KEPT, Set.copyOf(present));
        Set<String> needed = new TreeSet<>(present);
        if (!foreign) {
            needed.retainAll(listed);
        }
        boolean lost = stateLost.getAsBoolean();
        kept = needed;
        unconfirmed = (foreign && !lost) || listed.contains(UNCONFIRMED);
        keptIsDurable = !foreign || (needed.isEmpty() && !unconfirmed);
        // The list is empty if the other log has left only its run.
        found = unconfirmed || !needed.isEmpty() || (listed.isEmpty() && keepsOtherLog(folder));
        if (found) {
            LOG.warn("group {}: {}", group, warning());
            warnings.accept(warning());
        }
        run = Math.max(ownRun, runs.last());
        nextRun = run + 1;
        uncounted = runs;
        try {
            if (unconfirmed || (found && lost)) {
                writeNote(present);
            } else {
                note(present);
            }
        } catch (IOException e) {
            // A full disk does not stop the member here. The next note counts the run.
            LOG.warn("group {}: the checkpoints of its store cannot be noted: {}", group, e.getMessage());
        }
        if (unconfirmed) {
            unreported.set(true);
            finder.run();
        }
    }

    /** Whether another log has used the store, now or before. Does not block. */
    public boolean found() {
        return found;
    }

    /** {@code listener} runs when a later claim gives {@link #takeNewFinding} something. It must not block. */
    public void onNewFinding(Runnable listener) {
        finder = listener;
    }

    /** True once for each finding. The caller stores a state loss, and then calls {@link #lossStored}. */
    public boolean takeNewFinding() {
        return unreported.getAndSet(false);
    }

    /** From now on the watermarks decide when the log is confirmed. */
    public synchronized void lossStored() {
        unconfirmed = false;
        try {
            Set<String> listed = new TreeSet<>(read(KEPT, kept));
            if (listed.remove(UNCONFIRMED)) {
                write(KEPT, listed);
            }
        } catch (IOException e) {
            LOG.warn("group {}: the next start must have its log confirmed again: {}", group, e.getMessage());
        }
    }

    private static List<String> marked(String mark, Set<String> traces) {
        return traces.stream()
                .filter(trace -> trace.startsWith(mark))
                .map(trace -> trace.substring(mark.length()))
                .toList();
    }

    /**
     * Call it with all checkpoints of the store, before a new one among them is written. If it throws, that checkpoint
     * must not be written, because the next start would take it for the trace of another log.
     */
    synchronized void note(Collection<String> checkpoints) throws IOException {
        run = nextRun;
        writeNote(checkpoints);
        uncounted.begin(run);
        uncounted = RunCounter.NONE;
    }

    private void writeNote(Collection<String> checkpoints) throws IOException {
        // The note makes them this directory's own, so their protection must be durable first.
        if (!keptIsDurable) {
            // The list may also name checkpoints on a volume that is away.
            Set<String> listed = new TreeSet<>(read(KEPT, away));
            listed.addAll(kept);
            if (unconfirmed) {
                listed.add(UNCONFIRMED);
            }
            write(KEPT, listed);
            keptIsDurable = true;
        }
        earlier.addAll(checkpoints);
        Set<String> traces = new TreeSet<>(checkpoints);
        traces.add(RUN + run);
        newest(earlier).forEach(name -> traces.add(EARLIER + name));
        newest(away).forEach(name -> traces.add(AWAY + name));
        write(OWN, traces);
    }

    private static Set<String> newest(NavigableSet<String> names) {
        while (names.size() > MOST_REMEMBERED) {
            names.pollFirst();
        }
        return names;
    }

    /** The checkpoints that must be neither deleted nor replaced. Does not block. */
    Set<String> kept() {
        return kept;
    }

    /** {@code listener} gets the message for the operator, now or when the store is claimed. */
    synchronized void warnThrough(Consumer<String> listener) {
        warnings = listener;
        if (found) {
            listener.accept(warning());
        }
    }

    private String warning() {
        return "another data directory has used its durable store, so the member keeps the checkpoints that the other"
                + " log may need, up to index " + StoreCheckpoints.newestIndex(kept) + ". If this data/ is an older"
                + " copy, or its volume is not mounted, stop the node now, and follow"
                + " docs/use/durable-state.md#a-missing-or-older-log. If the other log is lost or no longer needed,"
                + " stop the node, and run `concordat discard other-log DIR`";
    }

    private void write(String file, Set<String> items) throws IOException {
        Bytes text = Bytes.utf8(title(file) + String.join("\n", items) + "\n");
        SmallFiles.replace(folder, file, Bytes.concat(text, Hash.of(text).bytes()));
    }

    private static String title(String file) {
        return "concordat/" + file + "/1\n";
    }

    /** Empty if there is no such file. */
    private Set<String> read(String file, Set<String> ifDamaged) throws IOException {
        try {
            Bytes content = folder.read(file, MOST_BYTES);
            Bytes text = content.slice(0, Math.max(0, content.length() - Hash.LENGTH));
            boolean intact = Bytes.concat(text, Hash.of(text).bytes()).equals(content);
            if (intact && !text.toUtf8().startsWith(title(file))) {
                throw new StorageException(
                        ErrorCode.WRONG_VERSION,
                        "data/snapshots/" + Integer.toUnsignedString(group) + "/" + file
                                + " was written by a newer version. Start the node with that version");
            }
            if (!intact) {
                return ifDamaged;
            }
            return new TreeSet<>(text.toUtf8()
                    .lines()
                    .skip(1)
                    .filter(line -> !line.isEmpty())
                    .toList());
        } catch (NoSuchFileException e) {
            return Set.of();
        }
    }
}
