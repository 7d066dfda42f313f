package io.concordat.storage.internal.legacy;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.legacy.FormatOneLog;
import io.concordat.engine.internal.log.disk.SlotFile;
import io.concordat.platform.internal.PartialFile;
import io.concordat.platform.internal.PartialFile.Access;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Converts the watermark files of data format 1, which are recognized by their size. */
public final class FormatOneSlots {
    /** The ending of a file that is being converted. A crash may leave one. */
    public static final String PARTIAL = PartialFile.ENDING;

    private static final int SLOT = FormatOneLog.SLOT_BYTES;

    private FormatOneSlots() {}

    /**
     * Replaces each old file atomically. After a crash, the next call converts the rest. The caller syncs their folder.
     */
    public static void migrate(List<Path> files) throws IOException {
        for (Path file : files) {
            if (!file.toString().endsWith(PARTIAL) && isOld(file)) {
                try (PartialFile next = PartialFile.of(file)) {
                    next.write(out -> out.write(converted(file)), Access.USUAL);
                    next.publish();
                }
            }
        }
    }

    public static boolean isOld(Path file) throws IOException {
        return Files.isRegularFile(file) && Files.size(file) == SlotFile.SLOTS * SLOT;
    }

    public static byte[] converted(Path file) throws IOException {
        Bytes old = Bytes.wrap(Files.readAllBytes(file));
        Bytes first = FormatOneLog.convertSlot(old.slice(0, SLOT));
        Bytes second = FormatOneLog.convertSlot(old.slice(SLOT, SLOT));
        return Bytes.concat(first, second).toArray();
    }
}
