package io.concordat.storage.internal.history;

import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.engine.disk.KeyValueStore;
import io.concordat.engine.internal.log.ExecutedVersion;
import io.concordat.runtime.internal.PortableFiles;
import io.concordat.storage.internal.history.GroupFiles.Held;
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
import org.slf4j.LoggerFactory;

/** Appends to the files of a history, and deletes those beyond its limits. Blocks. Only {@link #of} is thread-safe. */
final class HistoryFolder {
    private static final Logger LOG = LoggerFactory.getLogger(HistoryFolder.class);

    /** Bounds the heap and the inodes that many small groups take. */
    private static final int MAX_FILES = 50_000;

    private final HistorySite site;
    private final HistoryLimits limits;
    private final KeyValueStore log;
    private final Map<Integer, GroupFiles> groups = new ConcurrentHashMap<>();

    /** Only files that this run has begun and written without an error, because any other may have a torn end. */
    private final Map<Integer, EntryFile> growing = new HashMap<>();

    private long number;
    private long allowed;
    private boolean squeezed;

    HistoryFolder(HistorySite site, HistoryLimits limits, KeyValueStore log) {
        this.site = site;
        this.limits = limits;
        this.log = log;
    }

    GroupFiles of(int group) {
        return Objects.requireNonNullElseGet(groups.get(group), GroupFiles::new);
    }

    /** Finds the files of earlier runs, and forgets those that an operator has deleted. Call it first. */
    void scan() throws IOException {
        createFolder();
        Set<Path> unknown = new HashSet<>(EntryFile.list(site.folder));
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
            count(path, file.indexes(), file.written());
        } else if (Files.isRegularFile(path)) {
            count(
                    path,
                    HistorySpan.EMPTY,
                    HistorySpan.EMPTY.with(Files.getLastModifiedTime(path).toMillis()));
        }
    }

    private void count(Path path, HistorySpan indexes, HistorySpan written) throws IOException {
        Held file = new Held(path, indexes, written, Files.size(path));
        groups.computeIfAbsent(EntryFile.groupOf(path), same -> new GroupFiles())
                .put(file);
    }

    /** Leaves out what a restart executes again. After an exception, some of the entries may be written. */
    void append(int group, Deque<CommittedEntry> entries) throws IOException {
        while (!entries.isEmpty()) {
            if (entries.element().entry().index() <= of(group).last()) {
                entries.remove();
            } else {
                appendToOneFile(group, entries);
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
        if (limits.spare(site.usable()) < bytes + Configuration.MAX_BYTES) {
            throw new IOException("the free space is near disk.reserve");
        }
        Path path = file == null ? site.folder.resolve(EntryFile.name(group, ++number)) : file.path();
        try {
            file = (file == null ? create(path, first) : file).append(run, site.nowMillis());
        } catch (IOException e) {
            if (Files.exists(path)) {
                found(path);
            }
            throw e;
        }
        count(path, file.indexes(), file.written());
        growing.put(group, file);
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
            while (limits.expired(group.ageMillis(now))) {
                delete(group.oldest());
            }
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
            delete(oldest);
            bytes -= oldest.bytes();
        }
    }

    private void delete(Held file) throws IOException {
        PortableFiles.deleteIfExists(file.path());
        forget(file.path());
    }

    private void forget(Path path) {
        int group = EntryFile.groupOf(path);
        of(group).remove(path);
        if (of(group).count() == 0) {
            groups.remove(group);
            growing.remove(group);
        }
    }
}
