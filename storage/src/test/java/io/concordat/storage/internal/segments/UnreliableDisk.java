package io.concordat.storage.internal.segments;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** Real files on a disk that fails when it is told to, and whose power cuts undo sectors that were not synced. */
final class UnreliableDisk {
    static final int SECTOR = 512;
    static final int BLOCK = 2 * SECTOR;

    /** Writes and syncs fail once so many more have succeeded. */
    long operationsLeft = Long.MAX_VALUE;

    long freeBytes = 1L << 40;

    /** No spare can be written, although the file system shows free space. */
    boolean quotaExceeded;

    /** The setting {@code log.sync} of the next start. */
    boolean syncs = true;

    /** The sectors that were written and not synced, each with what the disk holds there. */
    private final Map<Sector, byte[]> unsynced = new LinkedHashMap<>();

    /** The sectors of a failed sync: readable, but no later sync writes them. */
    private final Map<Sector, byte[]> dropped = new LinkedHashMap<>();

    private record Sector(Path file, long position) {}

    WriteMode mode() {
        return new WriteMode(BLOCK, syncs, this::open);
    }

    /** The disk works again afterwards. */
    void cutPower(BooleanSupplier losesSector) throws IOException {
        dropped.putAll(unsynced);
        for (Map.Entry<Sector, byte[]> old : dropped.entrySet()) {
            Sector sector = old.getKey();
            if (Files.exists(sector.file()) && losesSector.getAsBoolean()) {
                try (RandomAccessFile file = new RandomAccessFile(sector.file().toFile(), "rw")) {
                    file.seek(sector.position());
                    file.write(old.getValue());
                }
            }
        }
        unsynced.clear();
        dropped.clear();
        operationsLeft = Long.MAX_VALUE;
    }

    private SegmentOutput open(Path path) throws IOException {
        SegmentOutput real = SegmentOutput.open(path, StandardOpenOption.WRITE);
        return new SegmentOutput() {
            @Override
            public void write(ByteBuffer bytes, long position) throws IOException {
                assertThat((position | bytes.remaining()) % BLOCK)
                        .as("direct I/O takes whole blocks")
                        .isZero();
                if (quotaExceeded && path.toString().endsWith(SegmentFolder.PARTIAL)) {
                    throw new IOException("Disk quota exceeded");
                }
                mayFail();
                remember(path, position, bytes.remaining());
                real.write(bytes, position);
            }

            @Override
            public void sync() throws IOException {
                if (operationsLeft <= 0) {
                    dropped.putAll(unsynced);
                }
                unsynced.keySet().removeIf(sector -> sector.file().equals(path));
                mayFail();
            }

            @Override
            public void close() throws IOException {
                real.close();
            }
        };
    }

    private void mayFail() throws IOException {
        if (operationsLeft-- <= 0) {
            throw new IOException("Input/output error");
        }
    }

    private void remember(Path path, long position, int length) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            for (long at = position; at < position + length; at += SECTOR) {
                Sector sector = new Sector(path, at);
                byte[] onDisk = dropped.remove(sector);
                if (onDisk == null) {
                    onDisk = new byte[SECTOR];
                    file.seek(at);
                    file.readFully(onDisk, 0, at < file.length() ? SECTOR : 0);
                }
                unsynced.putIfAbsent(sector, onDisk);
            }
        }
    }
}
