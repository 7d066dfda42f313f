package io.concordat.engine.internal.legacy;

import io.concordat.batch.Batch;
import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.config.Limits;
import io.concordat.config.Membership;
import io.concordat.engine.internal.log.LogContents;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.engine.internal.log.Watermark;
import io.concordat.engine.internal.log.disk.Completion.Awaited;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.SlotFile;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite.RecordOp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What differs in a log that began in data format 1: its watermarks, and a first entry with the keys of clients. */
public final class FormatOneLog {
    public static final int SLOT_BYTES = 512;

    /** The offset of the number of own starts. Both formats are equal up to the end of that list. */
    private static final int STARTS_AT = 114;

    private FormatOneLog() {}

    /**
     * The slot in today's format; zeros if it is damaged. The starts of peers are dropped: they are not signed, so they
     * prove no rollback.
     */
    public static Bytes convertSlot(Bytes slot) {
        byte[] content = new byte[SlotFile.SLOT_BYTES - Integer.BYTES];
        int starts = slot.get(STARTS_AT) & 0xff;
        if (starts > Watermark.OwnIncarnations.MAX
                || !withChecksum(slot.slice(0, SLOT_BYTES - Integer.BYTES)).equals(slot)) {
            return Bytes.wrap(new byte[SlotFile.SLOT_BYTES]);
        }
        slot.slice(0, STARTS_AT + 1 + starts * Long.BYTES).copyTo(content, 0);
        return withChecksum(Bytes.wrap(content));
    }

    private static Bytes withChecksum(Bytes content) {
        return new ByteWriter(content.length() + Integer.BYTES)
                .raw(content)
                .u32(RecordFormat.crc(content))
                .toBytes();
    }

    /** The configuration with which a log of any format began; null if the log is empty. */
    public static @Nullable Membership genesis(Disk disk, int group) throws StorageException {
        LogStart start = LogContents.mark(disk.store(), group);
        return start == null ? LogContents.genesis(disk, group, Limits.DEFAULTS) : start.membership();
    }

    /** Writes the first entry of format 1 to an empty log, so that its hash chain is that of the other members. */
    public static void begin(Disk disk, GroupContext context, Membership genesis) throws StorageException {
        LogEntry first = LogChain.append(Hash.ZERO, 0, Batch.configuration(1, 0, 0, genesis), context);
        Awaited written = new Awaited();
        disk.store().write(List.of(RecordLog.put(context.group(), RecordOp.Put.of(first))), written);
        written.await("writing the first entry");
    }
}
