package io.concordat.storage.internal.history;

import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.log.RecordFormat;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds damage in the files of a history. They hold no commit certificates, so intact ones are still unproved. */
public final class HistoryAudit {
    private static final int SECTOR_BYTES = 512;

    private HistoryAudit() {}

    /** {@code cutShort}: its end is lost. It is never synced, so a power cut can do that, and no start mends it. */
    public record Damage(Path file, long offset, String record, String what, boolean cutShort) {}

    /** The first damage in each file. */
    public static List<Damage> of(Path data, Bytes cluster) throws IOException {
        Path folder = data.resolve(EntryFile.FOLDER);
        List<Path> paths = new ArrayList<>(EntryFile.list(folder));
        paths.addAll(EntryFile.listAside(folder));
        List<Damage> found = new ArrayList<>();
        for (Path path : paths) {
            try {
                EntryFile file = EntryFile.read(path, cluster);
                Damage damage = file == null ? null : inEntries(file);
                if (damage != null) {
                    found.add(damage);
                }
            } catch (MalformedException e) {
                found.add(damage(path, 0, EntryFile.HEADER_BYTES, "history header", e));
            }
        }
        return found;
    }

    private static @Nullable Damage inEntries(EntryFile file) throws IOException {
        long offset = EntryFile.HEADER_BYTES;
        String record = "history header";
        try (EntryCursor cursor = new EntryCursor(file)) {
            Hash previous = null;
            for (long index = file.indexes().first(); index <= file.indexes().last(); index++) {
                offset = cursor.offset();
                record = "history entry " + index;
                previous = checked(cursor.next(), index, previous, file);
            }
            return null;
        } catch (MalformedException e) {
            return damage(file.path(), offset, frameEnd(file.path(), offset), record, e);
        }
    }

    /** Without an intact length, only the head of the frame counts. */
    private static long frameEnd(Path path, long offset) throws IOException {
        try (InputStream in = Files.newInputStream(path)) {
            in.skipNBytes(offset);
            ByteBuffer head = ByteBuffer.wrap(in.readNBytes(EntryFile.FRAME_BYTES));
            boolean intact = head.limit() == EntryFile.FRAME_BYTES
                    && head.getInt(Integer.BYTES) == RecordFormat.crc(Bytes.wrap(head.array(), 0, Integer.BYTES));
            return offset + EntryFile.FRAME_BYTES + (intact ? head.getInt(0) : 0);
        }
    }

    /** A file system may keep the size of a file but lose its last appends or sectors, which then read as zeros. */
    private static Damage damage(Path path, long from, long to, String record, MalformedException cause)
            throws IOException {
        boolean cutShort =
                Files.size(path) < to || onlyZerosFrom(path, Math.max(from, (to - 1) / SECTOR_BYTES * SECTOR_BYTES));
        return new Damage(path, from, record, String.valueOf(cause.getMessage()), cutShort);
    }

    private static boolean onlyZerosFrom(Path path, long offset) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(path))) {
            in.skipNBytes(offset);
            int next = in.read();
            while (next == 0) {
                next = in.read();
            }
            return next < 0;
        }
    }

    /** Returns the hash of the entry. */
    private static Hash checked(@Nullable LogEntry entry, long index, @Nullable Hash previous, EntryFile file)
            throws MalformedException {
        if (entry == null || entry.index() != index) {
            throw new MalformedException("it is damaged");
        }
        if (!entry.batch().intact()) {
            throw new MalformedException("a payload differs from its digest");
        }
        if (previous != null
                && !LogChain.link(previous, entry.term(), entry.batch().digest(file.context()))
                        .equals(entry.hash())) {
            throw new MalformedException("its hash does not continue the chain");
        }
        return entry.hash();
    }
}
