package io.concordat.engine.internal.log;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.RecordFormat.StoredRecord;
import io.concordat.engine.internal.log.disk.Completion.Awaited;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.protocol.LogWrite.RecordKind;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The version of the state machine that has executed a group's log in epoch 0. */
public final class ExecutedVersion {
    private ExecutedVersion() {}

    /** With blanks for line breaks; null if the log has no such record. */
    public static @Nullable String of(Disk disk, int group) throws StorageException {
        ExecutionRules rules = rules(disk, group);
        return rules == null ? null : rules.machine();
    }

    /** The key of the record that holds it. */
    public static Bytes key(int group) {
        return RecordFormat.key(group, RecordKind.EXECUTION_RULES, 0);
    }

    /** Writes what another log has under that {@link #key}. Blocks. */
    public static void copy(Bytes record, Disk to, int group) throws StorageException {
        Awaited written = new Awaited();
        to.store().write(List.of(new KeyValueStore.Change.Put(key(group), record)), written);
        written.await("copying the rules of epoch 0");
    }

    /** The version together with the limits of that epoch. */
    public static @Nullable ExecutionRules rules(Disk disk, int group) throws StorageException {
        StoredRecord record = LogContents.get(disk.store(), group, RecordKind.EXECUTION_RULES, 0);
        if (record == null || record.payload().length() < Long.BYTES) {
            return null;
        }
        return ExecutionRules.decode(
                record.payload().slice(Long.BYTES, record.payload().length() - Long.BYTES));
    }
}
