package io.concordat.engine.internal.state;

import io.concordat.bytes.Bytes;
import java.util.zip.Checksum;

/** Chains the {@link FastHash} of fixed blocks, so the value does not depend on the sizes of the writes. */
final class StreamHash implements Checksum {
    private final byte[] block = new byte[4_096];
    private int filled;
    private long before;

    @Override
    public void update(int b) {
        block[filled] = (byte) b;
        added(1);
    }

    @Override
    public void update(byte[] from, int offset, int length) {
        int done = 0;
        while (done < length) {
            int some = Math.min(length - done, block.length - filled);
            System.arraycopy(from, offset + done, block, filled, some);
            added(some);
            done += some;
        }
    }

    private void added(int bytes) {
        filled += bytes;
        if (filled == block.length) {
            before = getValue();
            filled = 0;
        }
    }

    @Override
    public long getValue() {
        return FastHash.of(Bytes.wrap(block, 0, filled), before);
    }

    @Override
    public void reset() {
        filled = 0;
        before = 0;
    }
}
