package io.concordat.storage.internal.history;

import io.concordat.batch.Batch;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.log.EpochRecords;
import io.concordat.engine.internal.log.RecordFormat;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import org.jspecify.annotations.Nullable;

/** Reads the intact entries of a {@link EntryFile}, one at a time. The member may append or delete it meanwhile. */
final class EntryCursor implements Closeable {
    private final InputStream in;
    private final HistoryEpoch epoch;
    private final long last;
    private long index;
    private long offset = EntryFile.HEADER_BYTES;

    EntryCursor(EntryFile file) throws IOException, MalformedException {
        this(file, file.indexes().last());
    }

    EntryCursor(EntryFile file, long last) throws IOException, MalformedException {
        this.index = file.indexes().first() - 1;
        this.last = last;
        this.in = new BufferedInputStream(Files.newInputStream(file.path()), 64 << 10);
        try {
            in.skipNBytes(EntryFile.HEADER_BYTES);
            Bytes first = frame();
            if (first == null) {
                throw new MalformedException("its beginning is damaged");
            }
            this.epoch = ByteReader.all(first, HistoryEpoch::decode);
        } catch (IOException | MalformedException e) {
            in.close();
            throw e;
        }
    }

    HistoryEpoch epoch() {
        return epoch;
    }

    /** Where the next entry begins in the file. */
    long offset() {
        return offset;
    }

    void skipTo(long next) throws IOException, MalformedException {
        for (; index + 1 < next; index++) {
            frame();
        }
    }

    /** Passes over damaged entries, and throws if the rest of the file is unreadable. Null at the end. */
    @Nullable
    LogEntry next() throws IOException, MalformedException {
        while (index < last) {
            index++;
            Bytes content = frame();
            if (content != null) {
                ByteReader fields = new ByteReader(content);
                LogEntry entry = new LogEntry(
                        fields.u64(),
                        new Hash(fields.raw(Hash.LENGTH)),
                        Batch.decode(fields.raw(fields.remaining()), EpochRecords.ANY_SIZE));
                if (entry.index() == index) {
                    return entry;
                }
            }
        }
        return null;
    }

    /** Null if only its content is damaged. */
    private @Nullable Bytes frame() throws IOException, MalformedException {
        Bytes head = Bytes.wrap(in.readNBytes(EntryFile.FRAME_BYTES));
        if (head.length() < EntryFile.FRAME_BYTES) {
            throw new MalformedException("its end is missing");
        }
        ByteReader fields = new ByteReader(head);
        int length = fields.u32();
        if (length < 0 || fields.u32() != RecordFormat.crc(head.slice(0, Integer.BYTES))) {
            throw new MalformedException("it is damaged");
        }
        Bytes content = Bytes.wrap(in.readNBytes(length));
        offset += (long) EntryFile.FRAME_BYTES + content.length();
        return fields.u32() == RecordFormat.crc(content) ? content : null;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
