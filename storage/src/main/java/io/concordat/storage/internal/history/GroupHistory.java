package io.concordat.storage.internal.history;

import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.HandoverCertificate;
import io.concordat.engine.internal.log.StoredLog;
import io.concordat.engine.internal.log.disk.StorageException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the history of one group, as far as it went when it was opened. What is damaged, or has been deleted since,
 * becomes a gap. Takes no lock and writes nothing. Not thread-safe.
 */
public final class GroupHistory {
    private final List<EntryFile> files = new ArrayList<>();
    private final SortedMap<Long, List<EntryFile>> epochs = new TreeMap<>();
    private final Set<HistorySpan> unreadable = new HashSet<>();
    private final Consumer<String> warnings;

    /** The charter of the file that was read last, which may have been deleted since. */
    private @Nullable Configuration recent;

    /** {@code found}: in any order. */
    public GroupHistory(List<EntryFile> found, Consumer<String> warnings) {
        this.warnings = warnings;
        files.addAll(found);
        files.sort(Comparator.comparingLong(file -> file.indexes().first()));
        files.forEach(file -> epochs.computeIfAbsent(file.context().epoch(), same -> new ArrayList<>())
                .add(0, file));
    }

    /** By the numbers of the groups. Reads only the headers of the files. */
    public static SortedMap<Integer, GroupHistory> open(Path data, Bytes cluster, Consumer<String> warnings)
            throws IOException {
        Map<Integer, List<EntryFile>> found = new HashMap<>();
        for (Path path : EntryFile.list(data.resolve(EntryFile.FOLDER))) {
            try {
                EntryFile file = EntryFile.read(path, cluster);
                if (file != null) {
                    found.computeIfAbsent(file.context().group(), same -> new ArrayList<>())
                            .add(file);
                }
            } catch (AccessDeniedException e) {
                throw e;
            } catch (IOException | MalformedException e) {
                warnings.accept(describe(path, e));
            }
        }
        List<Path> aside = EntryFile.listAside(data.resolve(EntryFile.FOLDER));
        if (!aside.isEmpty()) {
            warnings.accept("entries that the member's log did not confirm are not read. They are set aside in files"
                    + " such as " + aside.get(0) + ". If the cluster itself never went back to an older copy, they"
                    + " are real: stop the member, and remove the endings of those names.");
        }
        SortedMap<Integer, GroupHistory> groups = new TreeMap<>();
        found.forEach((group, its) -> groups.put(group, new GroupHistory(its, warnings)));
        return groups;
    }

    private static String describe(Path path, Exception e) {
        return path + " leaves a gap in the history: "
                + (e instanceof NoSuchFileException ? "it has just been deleted" : e.getMessage()) + ".";
    }

    /** {@link Long#MAX_VALUE} if there is no entry. */
    public long first() {
        return files.isEmpty() ? Long.MAX_VALUE : files.get(0).indexes().first();
    }

    /** 0 if there is no entry. */
    public long last() {
        return files.stream().mapToLong(file -> file.indexes().last()).max().orElse(0);
    }

    /** As {@link EntryFile#proposed}. */
    public HistorySpan proposed() {
        return files.stream()
                .map(EntryFile::proposed)
                .filter(span -> !span.isEmpty())
                .reduce(HistorySpan.EMPTY, (all, next) -> all.with(next.first()).with(next.last()));
    }

    /** Between the first entry and {@code end}, in order. Damage is included once {@link #each} has met it. */
    public List<HistorySpan> gaps(long end) {
        List<HistorySpan> gaps = new ArrayList<>(unreadable);
        long next = first();
        for (EntryFile file : files) {
            gaps.add(new HistorySpan(next, file.indexes().first() - 1));
            next = Math.max(next, file.indexes().last() + 1);
        }
        gaps.add(new HistorySpan(next, end));
        return gaps.stream()
                .map(gap -> new HistorySpan(gap.first(), Math.min(gap.last(), end)))
                .filter(gap -> !gap.isEmpty())
                .distinct()
                .sorted(Comparator.comparingLong(HistorySpan::first))
                .toList();
    }

    /**
     * The last index up to {@code end} that may come from a log that was replaced; 0 for none. The hashes show that two
     * logs differ, but not since when, so all earlier entries are in doubt too. A gap can hide the difference.
     *
     * @param hash the hash of the entry {@code end} in the member's log; null without a log
     */
    public long lastDoubted(long end, @Nullable Hash hash) {
        ChainMatch withLog = ChainMatch.at(files, end, hash);
        long doubted = withLog == ChainMatch.DIFFERENT ? end : 0;
        EntryFile furthest = null;
        for (EntryFile file : files) {
            long first = file.indexes().first();
            if (withLog != ChainMatch.UNKNOWN && first > end) {
                break;
            }
            boolean further = furthest == null
                    || file.indexes().last() > furthest.indexes().last();
            if (furthest != null
                    && (further ? ChainMatch.between(furthest, file) : ChainMatch.between(file, furthest))
                            == ChainMatch.DIFFERENT) {
                // If two files have the same index, either may be the real one.
                doubted = Math.max(doubted, first > furthest.indexes().last() ? first - 1 : last());
            }
            furthest = further ? file : furthest;
        }
        return first() > end ? 0 : Math.min(doubted, end);
    }

    /** The intact entries of the {@code wanted} files up to {@code end}, in order and each once. */
    public void each(Predicate<EntryFile> wanted, long end, StoredLog.Entries entries) throws StorageException {
        long next = 0;
        for (int at = 0; at < files.size(); at++) {
            HistorySpan due = files.get(at).indexes().within(next, end);
            if (!due.isEmpty() && wanted.test(files.get(at))) {
                read(at, due, entries);
                next = due.last() + 1;
            }
        }
    }

    private void read(int at, HistorySpan due, StoredLog.Entries entries) throws StorageException {
        EntryFile file = files.get(at);
        long next = due.first();
        try (EntryCursor cursor = new EntryCursor(file, due.last())) {
            recent = cursor.epoch().charter();
            cursor.skipTo(next);
            for (LogEntry entry = cursor.next(); entry != null; entry = cursor.next()) {
                fill(at, next, entry.index() - 1, entries);
                next = entry.index() + 1;
                entries.next(entry);
            }
        } catch (StorageException ofTheCaller) {
            throw ofTheCaller;
        } catch (IOException | MalformedException e) {
            warnings.accept(describe(file.path(), e));
        }
        fill(at, next, due.last(), entries);
    }

    /** Takes what a {@code damaged} file lacks from the later files, which may include those of another member. */
    private void fill(int damaged, long first, long last, StoredLog.Entries entries) throws StorageException {
        long next = first;
        for (int at = damaged + 1; next <= last && at < files.size(); at++) {
            HistorySpan due = files.get(at).indexes().within(next, last);
            if (!due.isEmpty()) {
                lacks(next, due.first() - 1);
                read(at, due, entries);
                next = due.last() + 1;
            }
        }
        lacks(next, last);
    }

    private void lacks(long first, long last) {
        if (first <= last) {
            unreadable.add(new HistorySpan(first, last));
        }
    }

    /** The certificates of the epochs that have a readable file, in order. */
    public List<HandoverCertificate> certificates() {
        return epochs.keySet().stream()
                .flatMap(epoch -> epoch(epoch).map(HistoryEpoch::certificate).stream())
                .toList();
    }

    /** Null for epoch 0, and for one without a readable file. */
    public @Nullable Configuration charter(long epoch) {
        return recent != null && recent.epoch() == epoch
                ? recent
                : epoch(epoch).map(HistoryEpoch::charter).orElse(null);
    }

    /** The epoch of the newest readable file. */
    public Optional<HistoryEpoch> newest() {
        return epochs.keySet().stream()
                .sorted(Comparator.reverseOrder())
                .flatMap(epoch -> epoch(epoch).stream())
                .findFirst();
    }

    private Optional<HistoryEpoch> epoch(long epoch) {
        List<HistorySpan> damaged = new ArrayList<>();
        for (EntryFile file : epochs.getOrDefault(epoch, List.of())) {
            try (EntryCursor cursor = new EntryCursor(file)) {
                return Optional.of(cursor.epoch());
            } catch (IOException | MalformedException e) {
                damaged.add(file.indexes());
            }
        }
        unreadable.addAll(damaged);
        return Optional.empty();
    }
}
