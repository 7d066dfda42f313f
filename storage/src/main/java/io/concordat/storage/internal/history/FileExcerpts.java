package io.concordat.storage.internal.history;

import io.concordat.batch.LogEntry;
import io.concordat.batch.internal.BatchDate;
import io.concordat.bytes.MalformedException;
import io.concordat.platform.internal.PortableFiles;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Keeps the beginning or the end of a file whose other entries must go. Trouble costs that part too. Blocks. */
final class FileExcerpts {
    private static final Logger LOG = Logs.of(FileExcerpts.class);

    private final HistorySite site;
    private final HistoryLimits limits;
    private final Path draft;

    FileExcerpts(HistorySite site, HistoryLimits limits) {
        this.site = site;
        this.limits = limits;
        this.draft = site.folder.resolve("excerpt.tmp");
    }

    /** A crash may have left one, which would never expire. */
    void deleteDraft() throws IOException {
        PortableFiles.deleteIfExists(draft);
    }

    /** Returns whether {@code target} has got the entries up to {@code last}. */
    boolean copyUpTo(EntryFile file, long last, Path target) throws IOException {
        try {
            return copy(file, new HistorySpan(file.indexes().first(), last), file.written(), target);
        } catch (IOException | MalformedException e) {
            return failed(file, e);
        }
    }

    /**
     * Removes the entries from before {@code millis}. Returns false if the whole file must be deleted instead. Within a
     * file only the proposers' times are known, so a wrong clock can keep a command until the file itself expires.
     */
    boolean dropBefore(EntryFile file, long millis) throws IOException {
        long first = file.indexes().first();
        try {
            try (EntryCursor cursor = new EntryCursor(file)) {
                for (LogEntry entry = nextReadable(cursor); entry != null; entry = nextReadable(cursor)) {
                    long date = entry.batch().wallMillis();
                    if (!entry.batch().bundles().isEmpty() && BatchDate.isDate(date) && date < millis) {
                        first = entry.index() + 1;
                    }
                }
            }
            HistorySpan written = new HistorySpan(millis, file.written().last());
            return copy(file, new HistorySpan(first, file.indexes().last()), written, file.path());
        } catch (IOException | MalformedException e) {
            return failed(file, e);
        }
    }

    /** A power cut may have cost the end of a file. The excerpt then has the same gap, and keeps the rest. */
    private static @Nullable LogEntry nextReadable(EntryCursor cursor) throws IOException {
        try {
            return cursor.next();
        } catch (MalformedException reportedByListings) {
            return null;
        }
    }

    private boolean failed(EntryFile file, Exception e) throws IOException {
        LOG.warn("{} cannot be shortened, so the history loses all its entries: {}", file.path(), e.getMessage());
        deleteDraft();
        return false;
    }

    private boolean copy(EntryFile file, HistorySpan part, HistorySpan written, Path target)
            throws IOException, MalformedException {
        if (part.isEmpty() || written.isEmpty()) {
            return false;
        }
        limits.requireSpare(site.usable(), Files.size(file.path()));
        try (EntryCursor cursor = new EntryCursor(file, part.last());
                FileChannel source = FileChannel.open(file.path())) {
            cursor.skipTo(part.first());
            long from = cursor.offset();
            HistorySpan proposed = HistorySpan.EMPTY;
            for (LogEntry entry = nextReadable(cursor); entry != null; entry = nextReadable(cursor)) {
                proposed = EntryFile.withTimeOf(entry, proposed);
            }
            new EntryFile(draft, file.context(), part, proposed, written).create(cursor.epoch());
            try (FileChannel out = FileChannel.open(draft, StandardOpenOption.APPEND)) {
                for (long moved = 1; moved > 0; from += moved) {
                    moved = source.transferTo(from, cursor.offset() - from, out);
                }
                // Otherwise a power cut could cost entries that have long been on the disk.
                out.force(false);
            }
        }
        PortableFiles.rename(draft, target);
        return true;
    }
}
