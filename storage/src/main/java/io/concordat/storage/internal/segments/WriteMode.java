package io.concordat.storage.internal.segments;

import io.concordat.platform.internal.PortableFiles;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.slf4j.Logger;

/**
 * How segments are written.
 *
 * @param block the position and the length of each write are multiples of it
 * @param sync whether a write is synced before it counts
 */
record WriteMode(int block, boolean sync, Opener opener) {
    private static final Logger LOG = Logs.of(WriteMode.class);

    /** Each write repeats the last block, so larger blocks cost more than direct I/O saves. */
    private static final int LARGEST_BLOCK = 16 << 10;

    interface Opener {
        /** Opens an existing file for writing. */
        SegmentOutput open(Path file) throws IOException;
    }

    /** Direct I/O if the file system of {@code folder} has it. Without syncs, the page cache is faster. */
    static WriteMode of(Path folder, boolean sync) throws IOException {
        // On Windows the JDK leaks a handle for each file that it opens for direct I/O, so the file cannot be deleted.
        if (sync && PortableFiles.isPosix(folder)) {
            Path probe = folder.resolve("probe" + SegmentFolder.PARTIAL);
            try {
                return direct(probe);
            } catch (IOException | UnsupportedOperationException | ReflectiveOperationException e) {
                LOG.info(
                        "{} has no direct I/O, so the log is written through the page cache: {}", folder, e.toString());
            } finally {
                PortableFiles.deleteIfExists(probe);
            }
        }
        return cached(sync);
    }

    static WriteMode cached(boolean sync) {
        return new WriteMode(Frame.ALIGNMENT, sync, file -> SegmentOutput.open(file, StandardOpenOption.WRITE));
    }

    /** Some file systems accept the option and refuse the first write, so one is tried. */
    private static WriteMode direct(Path probe) throws IOException, ReflectiveOperationException {
        // By name, because the compiler warns of every use of this class, and a trimmed runtime may lack it.
        OpenOption direct = (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                .getField("DIRECT")
                .get(null);
        Files.write(probe, new byte[0]);
        long block = Files.getFileStore(probe).getBlockSize();
        if (block < Frame.ALIGNMENT || block > LARGEST_BLOCK || Long.bitCount(block) != 1) {
            throw new UnsupportedOperationException("its blocks have " + block + " bytes");
        }
        WriteMode mode =
                new WriteMode((int) block, true, file -> SegmentOutput.open(file, StandardOpenOption.WRITE, direct));
        try (SegmentOutput output = mode.opener.open(probe)) {
            output.write(mode.buffer(mode.block), 0);
        }
        return mode;
    }

    /** Zeros at an address that direct I/O accepts; {@code bytes} is a multiple of the block. */
    ByteBuffer buffer(int bytes) {
        return ByteBuffer.allocateDirect(bytes + block).alignedSlice(block).slice(0, bytes);
    }
}
