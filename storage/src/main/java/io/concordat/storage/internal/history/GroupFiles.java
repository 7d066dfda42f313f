package io.concordat.storage.internal.history;

import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the history holds of one group. Does no I/O, so a hanging disk blocks no reader of metrics. Thread-safe. */
final class GroupFiles {
    private static final int BLOCK_BYTES = 4_096;

    private final TreeMap<Path, Held> files = new TreeMap<>();
    private long bytes;
    private long last;

    /** A file that cannot be read has no {@code header}, but takes space and expires like any other. */
    record Held(Path path, @Nullable EntryFile header, HistorySpan written, long length) {
        HistorySpan indexes() {
            return header == null ? HistorySpan.EMPTY : header.indexes();
        }

        long bytes() {
            return (length / BLOCK_BYTES + 1) * BLOCK_BYTES;
        }
    }

    synchronized void put(Held file) {
        remove(file.path());
        files.put(file.path(), file);
        bytes += file.bytes();
        last = Math.max(last, file.indexes().last());
    }

    synchronized void remove(Path path) {
        Held gone = files.remove(path);
        bytes -= gone == null ? 0 : gone.bytes();
    }

    synchronized List<Path> paths() {
        return List.copyOf(files.keySet());
    }

    /** Oldest first. */
    synchronized List<EntryFile> readable() {
        return files.values().stream()
                .flatMap(file -> Stream.ofNullable(file.header()))
                .toList();
    }

    /** The readable files, up to the first whose time of writing fails the test. */
    synchronized List<EntryFile> oldestWhile(Predicate<HistorySpan> written) {
        return files.values().stream()
                .flatMap(file -> Stream.ofNullable(file.header()))
                .takeWhile(file -> written.test(file.written()))
                .toList();
    }

    /** Empty for a file that is missing or unreadable. */
    synchronized HistorySpan indexesOf(Path path) {
        Held file = files.get(path);
        return file == null ? HistorySpan.EMPTY : file.indexes();
    }

    /** The later entries have been set aside. */
    synchronized void endAt(long index) {
        last = Math.min(last, index);
    }

    synchronized int count() {
        return files.size();
    }

    /** There must be a file. */
    synchronized Held oldest() {
        return files.firstEntry().getValue();
    }

    /**
     * The age of the oldest file; 0 if there is none. A file from the future shows that the clock was set back, and is
     * at least as old as the next one.
     */
    synchronized long ageMillis(long nowMillis) {
        for (Held file : files.values()) {
            if (file.written().last() <= nowMillis) {
                return nowMillis - file.written().last();
            }
        }
        return 0;
    }

    synchronized long bytes() {
        return bytes;
    }

    /** The highest index that was written; 0 for none. */
    synchronized long last() {
        return last;
    }

    synchronized long reachMillis(long nowMillis) {
        return files.values().stream()
                .filter(file -> !file.indexes().isEmpty())
                .mapToLong(file -> Math.max(0, nowMillis - file.written().first()))
                .findFirst()
                .orElse(0);
    }

    /** Those between the files, and one more if the entry {@code lost} would follow them. */
    synchronized int gaps(long lost) {
        int gaps = 0;
        long end = 0;
        for (Held file : files.values()) {
            if (!file.indexes().isEmpty()) {
                gaps += end > 0 && file.indexes().first() > end + 1 ? 1 : 0;
                end = Math.max(end, file.indexes().last());
            }
        }
        return gaps + (lost > last ? 1 : 0);
    }
}
