package io.concordat.jepsen.history;

import io.concordat.jepsen.history.internal.SafeText;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * The text of one field of each event, by its position in the history. Only a few are ever quoted, but a pipe cannot be
 * read twice, so all are kept in compressed blocks.
 */
final class EventTexts {
    static final int LONGEST = 8_000;
    private static final int BLOCK_BYTES = 1 << 15;

    /** By the position of their first event. */
    private final TreeMap<Integer, byte[]> blocks = new TreeMap<>();

    private final ByteArrayOutputStream open = new ByteArrayOutputStream();
    private final DataOutputStream out = new DataOutputStream(open);
    private int firstOpen;
    private int size;

    /** Returns by how many bytes the blocks have grown. */
    int add(String text) {
        try {
            out.writeUTF(text.length() > LONGEST ? SafeText.shortened(text + "…", LONGEST) : text);
            size++;
            return open.size() < BLOCK_BYTES ? 0 : compress();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private int compress() throws IOException {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        try (DeflaterOutputStream compressing = new DeflaterOutputStream(block, deflater)) {
            open.writeTo(compressing);
        } finally {
            deflater.end();
        }
        blocks.put(firstOpen, block.toByteArray());
        firstOpen = size;
        open.reset();
        return block.size();
    }

    String get(int position) {
        if (position < 0 || position >= size) {
            return "";
        }
        try {
            if (position >= firstOpen) {
                return textIn(open.toByteArray(), position - firstOpen);
            }
            Map.Entry<Integer, byte[]> block = Objects.requireNonNull(blocks.floorEntry(position));
            try (InflaterInputStream in = new InflaterInputStream(new ByteArrayInputStream(block.getValue()))) {
                return textIn(in.readAllBytes(), position - block.getKey());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String textIn(byte[] block, int index) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(block));
        for (int i = 0; i < index; i++) {
            in.skipNBytes(in.readUnsignedShort());
        }
        return in.readUTF();
    }
}
