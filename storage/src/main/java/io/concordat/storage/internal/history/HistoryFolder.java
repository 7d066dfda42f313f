package io.concordat.storage.internal.history;

import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.engine.internal.log.ExecutedVersion;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import io.concordat.platform.internal.PortableFiles;
import io.concordat.storage.internal.history.GroupFiles.Held;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;

/**
 * Appends to the files of a history, sets aside those that the log does not confirm, and deletes those beyond its
 * limits. Blocks. Only {@link #of} and {@link #aside} are thread-safe.
 */
final class HistoryFolder {
    private static final Logger LOG = Logs.of(HistoryFolder.class);

    /** Bounds the heap and the inodes that many small groups take. */
    private static final int MAX_FILES = 50_000;

    private final HistorySite site;
    private final HistoryLimits limits;
    private final KeyValueStore log;
    private final LogComparison comparison;
    private final CopyMarks marks;
    private final FileExcerpts excerpts;
    private final Map<Shelf, GroupFiles> groups = new ConcurrentHashMap<>();

    /** The groups with files or marks of earlier runs that have not been compared with the log yet. */
    private final Set<Integer> uncompared = new HashSet<>();

    /** Only files that this run has begun and written without an error, because any other may have a torn end. */
    private final Map<Integer, EntryFile> growing = new HashMap<>();

    private long number;
    private long allowed;
    private boolean squeezed;
    private boolean scanned;

    /** The files that were set aside take space and expire like those of a further group. */
    private record Shelf(int group, boolean aside) {
        static Shelf of(Path file) {
            return new Shelf(EntryFile.groupOf(file), EntryFile.isAside(file));
        }
    }

    HistoryFolder(HistorySite site, HistoryLimits limits, KeyValueStore log) {
        this.site = site;
        this.limits = limits;
        this.log = log;
        this.comparison = new LogComparison(log);
        this.marks = new CopyMarks(site.folder);
        this.excerpts = new FileExcerpts(site, limits);
    }

    GroupFiles of(int group) {
        return on(new Shelf(group, false));
    }

    GroupFiles aside(int group) {
        return on(new Shelf(group, true));
    }

    private GroupFiles on(Shelf shelf) {
        return Objects.requireNonNullElseGet(groups.get(shelf), GroupFiles::new);
    }

    /** Finds the files of earlier runs, and forgets those that an operator has deleted. Call it first. */
    void scan() throws IOException {
        createFolder();
        Set<Path> unknown = new HashSet<>(EntryFile.list(site.folder));
        unknown.addAll(EntryFile.listAside(site.folder));
        for (GroupFiles group : groups.values()) {
            for (Path path : group.paths()) {
                if (!unknown.remove(path)) {
                    forget(path);
                }
            }
        }
        for (Path path : unknown) {
            number = Math.max(number, EntryFile.numberOf(path));
            found(path);
        }
        excerpts.deleteDraft();
        marks.scan(log);
        if (!scanned) {
            groups.keySet().forEach(shelf -> uncompared.add(shelf.group()));
            uncompared.addAll(marks.groups());
            // A removed group has no log, and keeps its history. If its number is used again, append compares it.
            for (int group : uncompared.stream().filter(comparison::hadLog).toList()) {
                compareWithLog(group);
            }
            scanned = true;
        }
        trim();
    }

    private void createFolder() throws IOException {
        if (!Files.isDirectory(site.folder)) {
            Files.createDirectory(site.folder, PortableFiles.mode(site.folder, "rwx------"));
        }
    }

    private void found(Path path) throws IOException {
        EntryFile file = null;
        try {
            file = EntryFile.read(path, site.cluster);
        } catch (IOException | MalformedException e) {
            LOG.warn("{} cannot be read, so the history may have a gap: {}", path, e.getMessage());
        }
        if (file != null) {
            count(file);
        } else if (Files.isRegularFile(path)) {
            HistorySpan written =
                    HistorySpan.EMPTY.with(Files.getLastModifiedTime(path).toMillis());
            count(new Held(path, null, written, Files.size(path)));
        }
    }

    private void count(EntryFile file) throws IOException {
        count(new Held(file.path(), file, file.written(), Files.size(file.path())));
    }

    private void count(Held file) {
        groups.computeIfAbsent(Shelf.of(file.path()), same -> new GroupFiles()).put(file);
    }

    private long lastCopied(int group) {
        return Math.max(of(group).last(), marks.of(group));
    }

    private void compareWithLog(int group) throws IOException {
        if (uncompared.contains(group)) {
            setAsideAfter(group, comparison.confirmedAtStart(group, of(group).readable(), lastCopied(group)));
            uncompared.remove(group);
        }
    }

    private void setAsideAfter(int group, long confirmed) throws IOException {
        if (confirmed >= lastCopied(group)) {
            return;
        }
        if (confirmed < of(group).last()) {
            LOG.warn(
                    "The log of group {} does not confirm its history after entry {}, as after a crash or when an older"
                            + " copy was put back. Those entries are set aside in {}, and are listed again if the"
                            + " cluster confirms them.",
                    group,
                    confirmed,
                    site.folder);
        }
        for (EntryFile file : of(group).readable()) {
            if (file.indexes().last() > confirmed) {
                EntryFile moved = file.setAside();
                forget(file.path());
                count(moved);
                if (excerpts.copyUpTo(moved, confirmed, file.path())) {
                    found(file.path());
                }
            }
        }
        of(group).endAt(confirmed);
        marks.set(group, confirmed);
    }

    /** If only this member had gone back, the entries from {@code first} on confirm what it has set aside. */
    private void takeBack(int group, EntryFile written, long first) throws IOException {
        List<EntryFile> newestFirst = new ArrayList<>(aside(group).readable());
        Collections.reverse(newestFirst);
        EntryFile witness = written;
        long from = first;
        for (EntryFile file : newestFirst) {
            long last = file.indexes().last();
            if (last + 1 >= from && ChainMatch.between(file, witness) == ChainMatch.SAME) {
                if (last <= of(group).indexesOf(file.usualPath()).last()) {
                    PortableFiles.deleteIfExists(file.path());
                } else {
                    witness = file.renamed(file.usualPath());
                    from = witness.indexes().first();
                    count(witness);
                }
                forget(file.path());
            }
        }
    }

    /** Leaves out what a restart executes again. After an exception, some of the entries may be written. */
    void append(int group, Deque<CommittedEntry> entries) throws IOException {
        compareWithLog(group);
        compareRepeated(group, entries);
        while (!entries.isEmpty()) {
            if (entries.element().entry().index() <= lastCopied(group)) {
                entries.remove();
            } else {
                appendToOneFile(group, entries);
            }
        }
    }

    /** The log of a copy may end with uncommitted entries, which a new leader replaces after the start. */
    private void compareRepeated(int group, Deque<CommittedEntry> entries) throws IOException {
        long last = of(group).last();
        LogEntry repeated = entries.stream()
                .map(CommittedEntry::entry)
                .takeWhile(entry -> entry.index() <= last)
                .reduce((earlier, later) -> later)
                .orElse(null);
        if (repeated != null) {
            List<EntryFile> files = of(group).readable();
            if (ChainMatch.at(files, repeated.index(), repeated.hash()) == ChainMatch.DIFFERENT) {
                setAsideAfter(group, comparison.confirmedBefore(group, files, repeated.index()));
            }
        }
    }

    private void appendToOneFile(int group, Deque<CommittedEntry> entries) throws IOException {
        CommittedEntry first = entries.element();
        EntryFile file = growing.remove(group);
        long room = file == null ? 0 : roomFor(first, file);
        if (room <= 0) {
            file = null;
            room = HistoryLimits.fileBytes(allowed);
        }
        List<LogEntry> run = new ArrayList<>();
        long bytes = 0;
        LogEntry last;
        do {
            last = entries.remove().entry();
            run.add(last);
            bytes += EntryFile.sizeOf(last);
        } while (bytes < room
                && !entries.isEmpty()
                && entries.element().follows(first.epochs().epoch(), last.index()));

        createFolder();
        limits.requireSpare(site.usable(), bytes + Configuration.MAX_BYTES);
        Path path = file == null ? site.folder.resolve(EntryFile.name(group, ++number)) : file.path();
        try {
            file = (file == null ? create(path, first) : file).append(run, site.nowMillis());
        } catch (IOException e) {
            if (Files.exists(path)) {
                found(path);
            }
            throw e;
        }
        count(file);
        growing.put(group, file);
        takeBack(group, file, first.entry().index());
    }

    private long roomFor(CommittedEntry next, EntryFile file) throws IOException {
        boolean continues = next.follows(file.context().epoch(), file.indexes().last())
                && limits.mayAppend(file.written(), site.nowMillis())
                && Files.exists(file.path());
        return continues ? HistoryLimits.fileBytes(allowed) - Files.size(file.path()) : 0;
    }

    private EntryFile create(Path path, CommittedEntry first) throws IOException {
        long epoch = first.epochs().epoch();
        HandoverCertificate certificate = epoch == 0 ? null : first.epochs().into(epoch);
        Bytes rules = log.get(ExecutedVersion.key(first.group()));
        return EntryFile.create(
                path, first.epochs().context(epoch), new HistoryEpoch(certificate, first.charter(), rules));
    }

    /** Deletes what is too old, and then what there is no room for. */
    void trim() throws IOException {
        long now = site.nowMillis();
        long bytes = 0;
        int files = 0;
        for (GroupFiles group : groups.values()) {
            expire(group, now);
            bytes += group.bytes();
            files += group.count();
        }
        createFolder();
        allowed = limits.allowed(bytes, site.usable(), site.capacity());
        boolean before = squeezed;
        squeezed = allowed < limits.bytes() && (squeezed || bytes > allowed);
        if (squeezed && !before) {
            LOG.warn("The disk has no room for log.history, so old entries are deleted early. Enlarge it.");
        }
        // By age alone, a busy group would displace the quiet ones. By size alone, removed groups would stay for ever.
        Comparator<GroupFiles> burden =
                Comparator.comparingDouble(group -> (double) group.bytes() * Math.max(1_000, group.ageMillis(now)));
        for (; bytes > allowed || files > MAX_FILES; files--) {
            Held oldest = Collections.max(groups.values(), burden).oldest();
            delete(oldest.path());
            bytes -= oldest.bytes();
        }
    }

    private void expire(GroupFiles group, long now) throws IOException {
        while (limits.expired(group.ageMillis(now))) {
            delete(group.oldest().path());
        }
        for (EntryFile file : group.oldestWhile(written -> limits.overdue(written, now))) {
            growing.remove(file.context().group(), file);
            if (excerpts.dropBefore(file, now - limits.ageMillis())) {
                found(file.path());
            } else {
                delete(file.path());
            }
        }
    }

    private void delete(Path path) throws IOException {
        int group = EntryFile.groupOf(path);
        try {
            if (of(group).indexesOf(path).last() == lastCopied(group)) {
                marks.set(group, lastCopied(group));
            }
        } finally {
            PortableFiles.deleteIfExists(path);
            forget(path);
        }
    }

    private void forget(Path path) {
        Shelf shelf = Shelf.of(path);
        on(shelf).remove(path);
        if (on(shelf).count() == 0) {
            groups.remove(shelf);
        }
        growing.computeIfPresent(shelf.group(), (same, file) -> file.path().equals(path) ? null : file);
    }
}
