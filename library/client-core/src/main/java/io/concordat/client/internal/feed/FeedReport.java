package io.concordat.client.internal.feed;

import io.concordat.feed.internal.FeedPage;
import io.concordat.feed.internal.FeedPiece;
import io.concordat.feed.internal.FeedPosition;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** What remains of one member's last page of changes, while the listener's position moves through it. */
final class FeedReport {
    final long dropped;
    final long executed;
    final long repairedAt;

    private final ArrayDeque<FeedPiece> pieces;
    /** Where the member's next page begins. */
    private final FeedPosition end;

    FeedReport(FeedPosition asked, FeedPage page) {
        this.dropped = page.dropped();
        this.executed = page.executed();
        this.repairedAt = page.repairedAt();
        this.pieces = new ArrayDeque<>(page.pieces());
        FeedPosition afterPieces = pieces.isEmpty() ? asked : pieces.getLast().next();
        FeedPosition afterExecuted = FeedPosition.after(executed);
        if (dropped != 0) {
            this.end = FeedPosition.after(0);
        } else {
            this.end = !page.more() && afterPieces.isBefore(afterExecuted) ? afterExecuted : afterPieces;
        }
    }

    /** The member's first piece at or after {@code position}, which never decreases; null if the page has none. */
    @Nullable
    FeedPiece first(FeedPosition position) {
        while (!pieces.isEmpty() && pieces.getFirst().position().isBefore(position)) {
            pieces.removeFirst();
        }
        return pieces.peekFirst();
    }

    /** The member says that there is no change from {@code position} up to the result, which is not included. */
    FeedPosition nothingBefore(FeedPosition position) {
        FeedPiece first = first(position);
        if (first != null) {
            return first.position();
        }
        return position.isBefore(end) ? end : position;
    }

    /** Whether the member no longer has the changes at {@code position}. */
    boolean lacks(FeedPosition position) {
        return dropped >= position.index();
    }

    /** Whether the page says what comes at {@code position}: a piece, or no change. */
    boolean continues(FeedPosition position) {
        FeedPiece first = first(position);
        return (first != null && first.position().equals(position))
                || nothingBefore(position).index() > position.index();
    }
}
