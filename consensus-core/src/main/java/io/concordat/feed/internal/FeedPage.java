package io.concordat.feed.internal;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.util.List;

/**
 * One member's answer to a {@link FeedQuestion}.
 *
 * @param dropped 0 if the member still has all that was asked for. Otherwise it lacks the changes up to this index, and
 *     the page has no pieces
 * @param executed the newest batch that the member has executed, with or without changes
 * @param repairedAt the index at which the member has last replaced a state that differed; 0 if it never has
 * @param pieces the pieces that follow the position of the question, in order and without omission
 * @param more whether the page ends before {@code executed}
 */
public record FeedPage(long dropped, long executed, long repairedAt, List<FeedPiece> pieces, boolean more) {
    /** No page has a greater {@link FeedPiece#weight}. */
    public static final int MOST_BYTES = 512 << 10;

    public Bytes encode() {
        return new ByteWriter(64 + weight())
                .u64(dropped)
                .u64(executed)
                .u64(repairedAt)
                .list(pieces, FeedPiece::encode)
                .flag(more)
                .toBytes();
    }

    private int weight() {
        return pieces.stream().mapToInt(FeedPiece::weight).sum();
    }

    public static FeedPage decode(ByteReader in) throws MalformedException {
        if (in.remaining() > MOST_BYTES) {
            throw new MalformedException(
                    "a page of changes has " + in.remaining() + " bytes, at most " + MOST_BYTES + " are allowed");
        }
        return new FeedPage(
                FeedPosition.index(in),
                FeedPosition.index(in),
                FeedPosition.index(in),
                in.list(FeedPiece.HEADER_BYTES, FeedPiece::decode),
                in.flag());
    }
}
