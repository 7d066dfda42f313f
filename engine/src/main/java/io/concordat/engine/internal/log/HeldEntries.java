package io.concordat.engine.internal.log;

import io.concordat.batch.LogEntry;
import io.concordat.change.internal.EpochHistory;
import io.concordat.engine.internal.log.RecordLog.OpenedLog;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.text.internal.Logs;
import java.util.List;
import java.util.stream.LongStream;
import org.slf4j.Logger;

/**
 * The entries that a start finds on the disk, including those of ended epochs before the log's mark.
 *
 * @param after the index before the first one
 * @param sizes without the usual size of a log, as far as the oldest epoch has so much
 */
public record HeldEntries(long after, LogSizes sizes) {
    private static final Logger LOG = Logs.of(HeldEntries.class);
    private static final int READ_BYTES = 1 << 20;

    /**
     * Entries before the mark are deleted if they are damaged or have a gap, because this member does not need them.
     * An earlier release leaves such a gap. Blocks, and no {@link LogWriter} may have the log yet.
     */
    public static HeldEntries find(OpenedLog log, EpochHistory history, long usualBytes) throws StorageException {
        long boundary = log.boundary().index();
        try {
            List<RecordOp.Put> first = boundary == 0 || history.epoch() == 0
                    ? List.of()
                    : log.log().records(RecordKind.BATCH, 0, boundary, 1);
            if (!first.isEmpty()) {
                return measure(log, history, first.get(0).key().index() - 1, usualBytes);
            }
        } catch (StorageException e) {
            LOG.warn(
                    "group {}: the entries that were kept for other members are deleted, so those may have to fetch"
                            + " the store: {}. Check the disk, unless an earlier release has run on it since.",
                    history.group(),
                    e.getMessage());
            log.log().write(EpochRecords.deleteUpTo(boundary));
        }
        LogSizes sizes = new LogSizes();
        sizes.add(log.tail().index(), Math.max(0, log.log().bytesAtOpening() - usualBytes), 0);
        return new HeldEntries(boundary, sizes);
    }

    private static HeldEntries measure(OpenedLog log, EpochHistory history, long after, long usualBytes)
            throws StorageException {
        LongStream ended = history.epochsAfter(history.epochAt(after + 1))
                .map(epoch -> history.boundary(epoch).index());
        LogSizes sizes = new LogSizes();
        long from = after;
        for (long end :
                LongStream.concat(ended, LongStream.of(log.tail().index())).toArray()) {
            long bytes = bytes(log.log(), from, end);
            sizes.add(end, from == after ? Math.max(0, bytes - usualBytes) : bytes, 0);
            from = end;
        }
        return new HeldEntries(after, sizes);
    }

    private static long bytes(RecordLog log, long after, long end) throws StorageException {
        long bytes = 0;
        long next = after + 1;
        while (next <= end) {
            List<LogEntry> entries = log.read(next, end, READ_BYTES);
            if (entries.isEmpty()) {
                throw StorageException.failed("entry " + next + " is missing", null);
            }
            next += entries.size();
            bytes += entries.stream().mapToLong(LogEntry::size).sum();
        }
        return bytes;
    }

    /** For a group that has no replica yet. Its log is replaced when it enters an epoch. */
    public static HeldEntries unmeasured(OpenedLog log) {
        return new HeldEntries(log.boundary().index(), new LogSizes());
    }
}
