package io.concordat.engine.internal.order.intake;

import io.concordat.batch.Bundle;
import io.concordat.pacing.internal.Budget;
import io.concordat.transport.Transport.ClientConnection;
import org.jspecify.annotations.Nullable;

/**
 * A bundle on its way from a connection to the loop, which must run {@link #taken} when it takes the bundle.
 *
 * @param bundle checked, or without its payload and unchecked when {@code held} is null
 * @param held the budget that holds its bytes; null when there was no room and it must be refused in its turn
 * @param deadline by the node's monotonic clock; later it is not begun any more
 * @param query null unless the bundle is a query from its client
 */
public record Arrival(
        ClientConnection from,
        Bundle bundle,
        @Nullable Budget held,
        long deadline,
        Runnable taken,
        @Nullable OrderedQuery query) {
    public Arrival(ClientConnection from, Bundle bundle, @Nullable Budget held, long deadline, Runnable taken) {
        this(from, bundle, held, deadline, taken, null);
    }

    boolean expired(long now) {
        return RequestDeadlines.isOver(deadline, now);
    }

    /** Releases its bytes, because it is not admitted. */
    public void giveBack() {
        if (held != null) {
            held.giveBack(bundle.encoded().length());
        }
    }
}
