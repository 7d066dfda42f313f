package io.concordat.engine.internal.execution.feed;

import io.concordat.feed.internal.FeedPage;
import io.concordat.feed.internal.FeedPiece;
import io.concordat.feed.internal.FeedPosition;
import java.util.ArrayList;
import java.util.List;

/**
 * What a {@link ChangeFeed} holds from some batch on, at one moment. It is encoded afterwards, so that no group waits
 * for the lock of the feeds meanwhile.
 *
 * @param dropped changes up to this index are not kept
 * @param batches the first {@link #MOST_BATCHES}
 */
public record FeedExtract(long dropped, long executed, long repairedAt, List<PackedChanges> batches) {
    static final int MOST_BATCHES = 2_048;

    /** {@code from} lies in the batch for which this was made. The page gets at least one piece if there is one. */
    public FeedPage page(FeedPosition from, int mostBytes) {
        if (dropped >= from.index()) {
            return new FeedPage(dropped, executed, repairedAt, List.of(), false);
        }
        List<FeedPiece> pieces = new ArrayList<>();
        int room = mostBytes;
        for (PackedChanges batch : batches) {
            int first = batch.index() == from.index() ? from.piece() : 0;
            // One more than fits, so that a batch is never cut without notice.
            for (FeedPiece piece : batch.unpack().pieces(first, Math.max(0, room) / FeedPiece.BYTES + 2)) {
                room -= piece.weight();
                if (room < 0 && !pieces.isEmpty()) {
                    return new FeedPage(0, executed, repairedAt, pieces, true);
                }
                pieces.add(piece);
            }
        }
        return new FeedPage(0, executed, repairedAt, pieces, batches.size() == MOST_BATCHES);
    }
}
