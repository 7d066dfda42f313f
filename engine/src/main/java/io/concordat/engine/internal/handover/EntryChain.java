package io.concordat.engine.internal.handover;

import io.concordat.batch.Batch;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.Handover;
import io.concordat.engine.internal.log.EpochRecords;
import io.concordat.engine.internal.snapshot.ScratchQueue;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.runtime.internal.Invariant;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The entries of an ended epoch that one source has sent. Anyone can make up a chain, so none of them can be taken
 * until the chain has reached the hash in the handover's certificate. Meanwhile they wait in files. Blocks; for one
 * thread at a time.
 */
public final class EntryChain {
    private static final int PIECE_BYTES = 1 << 20;

    private final Handover handover;
    private final ScratchQueue files;
    private ByteWriter newest = new ByteWriter(1_024);
    private LogTail last;
    private long bytes;

    /** {@code from}: the position of a trusted state. */
    EntryChain(Handover handover, LogTail from, ScratchQueue files) {
        this.handover = handover;
        this.files = files;
        this.last = from;
    }

    /** Appends those of {@code entries} that come next. The hashes that they claim are ignored. */
    void append(List<LogEntry> entries) throws IOException {
        for (LogEntry entry : entries) {
            if (entry.index() == last.index() + 1 && !isComplete()) {
                Hash hash =
                        LogChain.link(last.hash(), entry.term(), entry.batch().digest(handover.ended()));
                last = new LogTail(entry.term(), entry.index(), hash);
                bytes += entry.size();
                newest.u64(entry.term()).raw(hash.bytes()).sized(entry.batch().encoded());
            }
        }
        if (newest.size() >= PIECE_BYTES) {
            files.add(takeNewest());
        }
    }

    private Bytes takeNewest() {
        Bytes piece = newest.toBytes();
        newest = new ByteWriter(1_024);
        return piece;
    }

    long lastIndex() {
        return last.index();
    }

    long bytes() {
        return bytes;
    }

    boolean isComplete() {
        return last.index() >= handover.index();
    }

    boolean isProved() {
        return isComplete() && last.hash().equals(handover.hash());
    }

    /** The next entries; none when all are taken. */
    public List<LogEntry> take() throws IOException, MalformedException {
        Invariant.check(isProved(), "entries were taken before their proof");
        ByteReader in = new ByteReader(Objects.requireNonNullElseGet(files.take(), this::takeNewest));
        List<LogEntry> entries = new ArrayList<>();
        while (in.remaining() > 0) {
            entries.add(new LogEntry(
                    in.u64(),
                    new Hash(in.raw(Hash.LENGTH).compact()),
                    Batch.decode(in.sized(in.remaining()), EpochRecords.ANY_SIZE)));
        }
        return entries;
    }

    /** Any thread. */
    void close() {
        files.close();
    }
}
