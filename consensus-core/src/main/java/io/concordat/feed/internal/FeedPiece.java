package io.concordat.feed.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;

/**
 * A part of an encoded {@link FeedBatch}. All members cut a batch at the same places. So a batch of any size fits into
 * frames, and a client can compare the members' pieces one by one, without storing what a liar sends without end.
 *
 * @param last whether it completes its batch
 */
public record FeedPiece(FeedPosition position, boolean last, Bytes bytes) {
    /** The length of every piece but the last of its batch. */
    public static final int BYTES = 16 << 10;

    /** The size of a piece without bytes, on the wire. */
    static final int HEADER_BYTES = 17;

    /** What a piece takes in the heap besides its bytes, roughly. */
    private static final int OVERHEAD_BYTES = 96;

    /** The earliest position of the piece that follows. */
    public FeedPosition next() {
        return last ? FeedPosition.after(position.index()) : new FeedPosition(position.index(), position.piece() + 1);
    }

    /** What it counts towards the size of a page or a buffer. */
    public int weight() {
        return OVERHEAD_BYTES + bytes.length();
    }

    void encode(ByteWriter out) {
        position.encode(out).flag(last).sized(bytes);
    }

    static FeedPiece decode(ByteReader in) throws MalformedException {
        return new FeedPiece(FeedPosition.decode(in), in.flag(), in.sized(BYTES));
    }
}
