package io.concordat.storage;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.platform.internal.PortableFiles;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The content of a cleanly stopped directory: a line per data file with its size and the CRC32C of each block of 64
 * KiB. A process that opens the directory verifies the seal and removes it before it writes.
 */
final class Seal {
    private static final String NAME = "SEAL";
    private static final String TITLE = "concordat-seal 1\n";
    private static final int BLOCK = 1 << 16;
    private static final List<String> SEALED = List.of("IDENTITY", "log", "slots", "snapshots");
    /** {@code concordat discard} deletes these to give up a differing state, or the checkpoints of another log. */
    private static final String KEPT_ASIDE = "snapshots/[^/]+/(aside-manifest-[^/]+|other-log)";

    private static final String SAVED_MANIFEST = "snapshots/[^/]+/saved-manifest-[^/]+";
    private static final String CHUNK = "snapshots/[^/]+/(chunk|patch)-[^/]+";

    private Seal() {}

    /** Where a directory differs from its seal: {@code offset} is that of the damaged block. */
    record Mismatch(String file, long offset, String what) {}

    static boolean exists(Path directory) {
        return Files.exists(directory.resolve(NAME));
    }

    /**
     * Seals {@code directory}; nothing in it may be open for writing any more. Syncs every file first, also of a node
     * that runs without syncs: a power cut must not leave a seal over content that is not there.
     */
    static void write(Path directory) throws IOException {
        StringBuilder lines = new StringBuilder(TITLE);
        for (var file : files(directory).entrySet()) {
            DurableFiles.sync(file.getValue());
            DurableFiles.sync(DurableFiles.parentOf(file.getValue()));
            lines.append(Files.size(file.getValue()));
            blocks(file.getValue()).forEach(crc -> lines.append(' ').append(crc));
            lines.append(' ').append(file.getKey()).append('\n');
        }
        DurableFiles.write(directory.resolve(NAME), lines.toString());
    }

    /** Verifies the seal if there is one and removes it, synced, so that it cannot vouch for what is written next. */
    static void verifyAndBreak(Path directory) throws IOException {
        if (!exists(directory)) {
            return;
        }
        mustMatch(directory);
        PortableFiles.delete(directory.resolve(NAME));
        DurableFiles.sync(directory);
    }

    /** Throws if there is a seal and the directory differs from it. */
    static void mustMatch(Path directory) throws IOException {
        Mismatch mismatch = exists(directory) ? verify(directory) : null;
        if (mismatch != null) {
            throw new StorageException(
                    ErrorCode.STORAGE_FAILED,
                    Advice.with(
                            directory.resolve(mismatch.file()) + " at offset " + mismatch.offset() + ": "
                                    + mismatch.what(),
                            "Check the disk. " + Advice.FETCH_AGAIN + localCure(mismatch.file())
                                    + volumeCure(mismatch.file())));
        }
    }

    /** Snapshots have checksums of their own. They are verified last, so the log matches the seal in these cases. */
    private static String localCure(String file) {
        String start = "data/SEAL, and start the code that ran before the last stop. The node then rebuilds the"
                + " state from its log, or refuses to start if it cannot.";
        if (file.matches(SAVED_MANIFEST)) {
            return " Or delete this file and " + start;
        }
        return file.matches(CHUNK) ? " Or delete " + start : "";
    }

    /** A run without the volume has sealed the files beneath its mount point. */
    private static String volumeCure(String file) {
        int slash = file.indexOf('/');
        return slash < 0
                ? ""
                : " If data/" + file.substring(0, slash) + " is a volume, mount it. If it is mounted now, but was not"
                        + " during the last run, delete data/SEAL.";
    }

    /** The first difference, or null when all is as it was sealed. */
    static @Nullable Mismatch verify(Path directory) throws IOException {
        String text = DurableFiles.read(directory.resolve(NAME));
        if (text == null || !text.startsWith(TITLE)) {
            return new Mismatch(NAME, 0, "the seal is damaged or of a newer version");
        }
        TreeMap<String, Path> found = files(directory);
        for (String line : text.substring(TITLE.length()).lines().toList()) {
            long sealed = Long.parseLong(line.substring(0, line.indexOf(' ')));
            // The name may hold blanks.
            String[] fields = line.split(" ", Math.toIntExact((sealed + BLOCK - 1) / BLOCK) + 2);
            String name = fields[fields.length - 1];
            if (!holdsData(name)) {
                continue;
            }
            Path file = found.remove(name);
            if (file == null && name.matches(KEPT_ASIDE)) {
                continue;
            }
            if (file == null) {
                return new Mismatch(name, 0, "the file is missing");
            }
            List<String> blocks = blocks(file);
            for (int i = 0; i < Math.min(blocks.size(), fields.length - 2); i++) {
                if (!blocks.get(i).equals(fields[i + 1])) {
                    String what = "the block of " + BLOCK + " bytes that begins here is not what was sealed";
                    return new Mismatch(name, (long) i * BLOCK, what);
                }
            }
            long size = Files.size(file);
            if (size != sealed) {
                return new Mismatch(name, Math.min(size, sealed), "the file has " + size + " bytes, not " + sealed);
            }
        }
        return found.isEmpty() ? null : new Mismatch(found.firstKey(), 0, "the file was not there at the clean stop");
    }

    /** A seal may list other files too: that of data format 1 lists the whole directory. */
    private static boolean holdsData(String name) {
        return Arrays.stream(name.split("/")).noneMatch(Volume::isForeign)
                && SEALED.stream().anyMatch(own -> name.equals(own) || name.startsWith(own + "/"));
    }

    private static List<String> blocks(Path file) throws IOException {
        List<String> sums = new ArrayList<>();
        byte[] block = new byte[BLOCK];
        try (InputStream in = Files.newInputStream(file)) {
            for (int n = in.readNBytes(block, 0, BLOCK); n > 0; n = in.readNBytes(block, 0, BLOCK)) {
                sums.add(DurableFiles.checksum(Bytes.wrap(block, 0, n)));
            }
        }
        return sums;
    }

    /** Every file that holds data: no locks, none of RocksDB's own logs, nothing that others put into the directory. */
    private static TreeMap<String, Path> files(Path directory) throws IOException {
        TreeMap<String, Path> files = new TreeMap<>();
        for (String sealed : SEALED) {
            if (!Files.exists(directory.resolve(sealed))) {
                continue;
            }
            for (Path file : Volume.walk(directory.resolve(sealed))) {
                String name = String.valueOf(file.getFileName());
                if (Files.isRegularFile(file) && !name.equals("LOCK") && !name.startsWith("LOG")) {
                    files.put(Volume.name(directory, file), file);
                }
            }
        }
        return files;
    }
}
