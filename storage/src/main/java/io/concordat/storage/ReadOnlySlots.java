package io.concordat.storage;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.Completion;
import io.concordat.engine.internal.log.disk.SlotFile;
import io.concordat.storage.internal.legacy.FormatOneSlots;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** The slots of a stopped node, in memory. They have no file id, because reading a copy is always safe. */
record ReadOnlySlots(Bytes both) implements SlotFile {
    private static final String REFUSAL = "the slots are open for reading only";

    /** Whatever is missing of the file reads as never written. */
    static ReadOnlySlots of(Path file) throws IOException {
        byte[] both = new byte[SLOTS * SLOT_BYTES];
        if (FormatOneSlots.isOld(file)) {
            both = FormatOneSlots.converted(file);
        } else if (Files.exists(file)) {
            try (InputStream in = Files.newInputStream(file)) {
                both = Arrays.copyOf(in.readNBytes(both.length), both.length);
            }
        }
        return new ReadOnlySlots(Bytes.wrap(both));
    }

    @Override
    public Bytes read(int slot) {
        return both.slice(slot * SLOT_BYTES, SLOT_BYTES);
    }

    @Override
    public void write(int slot, Bytes content) throws IOException {
        throw new IOException(REFUSAL);
    }

    @Override
    public void sync(Completion completion) {
        completion.failed(REFUSAL);
    }

    @Override
    public void close() {}
}
