package io.concordat.engine.internal.snapshot;

import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicInteger;

/** Neighbouring pieces of a snapshot, read one by one: all of them need not fit the heap beside what is built. */
final class PieceStream extends InputStream {
    private final Pieces pieces;
    private final int end;
    private final int first;
    private final AtomicInteger taken = new AtomicInteger();
    private Bytes chunk = Bytes.EMPTY;
    private int at;

    interface Pieces {
        Bytes read(int number) throws IOException;
    }

    PieceStream(int first, int end, Pieces pieces) {
        this.pieces = pieces;
        this.first = first;
        this.end = end;
    }

    /** Any thread. */
    int piecesRead() {
        return taken.get();
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        while (at == chunk.length()) {
            if (first + taken.get() == end) {
                return -1;
            }
            chunk = pieces.read(first + taken.getAndIncrement());
            at = 0;
        }
        int count = Math.min(length, chunk.length() - at);
        System.arraycopy(chunk.backingArray(), chunk.backingOffset() + at, into, offset, count);
        at += count;
        return count;
    }
}
