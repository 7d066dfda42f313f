package io.concordat.storage.internal.history;

import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Whether entries come from the same log. Indexes repeat after an older copy of a cluster was put back, so only hashes
 * can tell. A hash covers all earlier entries, and each file is written by one run of the member, so from one log.
 */
enum ChainMatch {
    SAME,
    DIFFERENT,

    /** An entry is missing or damaged. */
    UNKNOWN;

    /** Compares the entry at {@code index} in these files with a log that has this {@code hash} there. */
    static ChainMatch at(List<EntryFile> files, long index, @Nullable Hash hash) {
        return hash == null
                ? UNKNOWN
                : files.stream()
                        .map(file -> test(file, index, hash::equals))
                        .filter(match -> match != UNKNOWN)
                        .findFirst()
                        .orElse(UNKNOWN);
    }

    /** Compares the end of {@code earlier} with a file that overlaps that end, or directly follows it. */
    static ChainMatch between(EntryFile earlier, EntryFile later) {
        long end = earlier.indexes().last();
        LogEntry entry = entry(later, later.indexes().first() == end + 1 ? end + 1 : end);
        if (entry == null) {
            return UNKNOWN;
        }
        Hash digest = entry.batch().digest(later.context());
        return test(earlier, end, hash -> entry.hash()
                .equals(entry.index() == end ? hash : LogChain.link(hash, entry.term(), digest)));
    }

    private static ChainMatch test(EntryFile file, long index, Predicate<Hash> expected) {
        if (index == file.indexes().last()
                && file.probableLastHash().filter(expected).isPresent()) {
            return SAME;
        }
        LogEntry entry = entry(file, index);
        return entry == null ? UNKNOWN : expected.test(entry.hash()) ? SAME : DIFFERENT;
    }

    private static @Nullable LogEntry entry(EntryFile file, long index) {
        if (!file.indexes().overlaps(index, index)) {
            return null;
        }
        try (EntryCursor cursor = new EntryCursor(file)) {
            cursor.skipTo(index);
            LogEntry entry = cursor.next();
            return entry != null && entry.index() == index ? entry : null;
        } catch (IOException | MalformedException reportedByListings) {
            return null;
        }
    }
}
