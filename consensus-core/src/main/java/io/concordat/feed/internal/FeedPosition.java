package io.concordat.feed.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.MalformedException;

/** A place in the changes of a group: a batch, and one of its {@link FeedPiece pieces}, counted from 0. */
public record FeedPosition(long index, int piece) implements Comparable<FeedPosition> {
    /** No log reaches this index. The margin keeps arithmetic on hostile numbers from overflowing. */
    private static final long GREATEST_INDEX = Long.MAX_VALUE / 2;

    /** Where the batch after {@code index} begins. */
    public static FeedPosition after(long index) {
        return new FeedPosition(Math.min(Math.max(0, index), GREATEST_INDEX - 1) + 1, 0);
    }

    @Override
    public int compareTo(FeedPosition other) {
        return index != other.index ? Long.compare(index, other.index) : Integer.compare(piece, other.piece);
    }

    public boolean isBefore(FeedPosition other) {
        return compareTo(other) < 0;
    }

    ByteWriter encode(ByteWriter out) {
        return out.u64(index).u32(piece);
    }

    static FeedPosition decode(ByteReader in) throws MalformedException {
        FeedPosition position = new FeedPosition(index(in), in.u32());
        if (position.index == 0 || position.piece < 0) {
            throw new MalformedException("changes have no piece " + position.piece + " of batch " + position.index);
        }
        return position;
    }

    static long index(ByteReader in) throws MalformedException {
        long index = in.u64();
        if (index < 0 || index > GREATEST_INDEX) {
            throw new MalformedException("no log has the index " + Long.toUnsignedString(index));
        }
        return index;
    }
}
