package io.concordat.engine.internal.log;

import io.concordat.batch.LogEntry;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.crypto.Verifier;
import io.concordat.engine.internal.log.RecordFormat.StoredRecord;
import io.concordat.engine.internal.log.RecordLog.LogSetup;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite.RecordKind;
import org.jspecify.annotations.Nullable;

/** The log of a stopped node. Nothing is written, so the node can still start on it. Blocks. */
public class StoredLog {
    private final LogSetup setup;
    private final EpochHistory history;

    public interface Entries {
        void next(LogEntry entry) throws StorageException;
    }

    /** For a log whose epochs are known from elsewhere. */
    public StoredLog(Disk disk, int self, EpochHistory history) {
        long since = history.since();
        this.history = history;
        this.setup = new LogSetup(
                        disk,
                        history.context(since),
                        history.roster(since).membership(since),
                        self,
                        EpochRecords.ANY_SIZE)
                .in(history);
    }

    /**
     * Verifies the certificates. Null if the group began after epoch 0 and has entered no epoch here.
     *
     * @param origin the history of the group in its first epoch
     */
    public static @Nullable StoredLog open(Disk disk, int self, EpochHistory origin, Verifier verifier)
            throws StorageException {
        EpochHistory entered = EpochRecords.load(disk, origin, verifier);
        return entered == null ? null : new StoredLog(disk, self, entered);
    }

    /** Up to the epoch that the log is in. */
    public EpochHistory history() {
        return history;
    }

    LogSetup setup() {
        return setup;
    }

    /** The configuration of an epoch after 0; null if the log no longer has it. */
    public @Nullable Configuration configuration(long epoch) throws StorageException {
        Configuration stored = EpochRecords.configuration(setup.disk(), history.group(), epoch);
        return stored == null && epoch == history.epoch() ? history.certified() : stored;
    }

    /** Null for a log that holds its first entry. */
    public @Nullable LogStart start() throws StorageException {
        return LogContents.mark(setup.disk().store(), history.group());
    }

    /** An index that is committed whatever the node's stored states show; 0 for a log alone. */
    public long knownCommitted() {
        return 0;
    }

    /** All entries in their order, each after its link in the chain was verified. */
    public void each(Entries entries) throws StorageException {
        LogContents.walk(setup, 0, entries::next, setup.disk().store()::scan);
    }

    /** {@link Hash#ZERO} if the log does not hold this entry. */
    public Hash hash(long index) throws StorageException {
        StoredRecord record = LogContents.get(setup.disk().store(), history.group(), RecordKind.BATCH, index);
        return record == null ? Hash.ZERO : record.hash();
    }

    /** The index after which the rules of epoch 0 apply, u64, and their encoding. Null if none were recorded. */
    public @Nullable Bytes rules() throws StorageException {
        StoredRecord record = LogContents.get(setup.disk().store(), history.group(), RecordKind.EXECUTION_RULES, 0);
        return record == null ? null : record.payload();
    }
}
