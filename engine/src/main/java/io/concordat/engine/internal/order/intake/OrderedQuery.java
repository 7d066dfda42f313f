package io.concordat.engine.internal.order.intake;

import io.concordat.batch.Bundle;

/** What the log does not record of an ordered query: who waits for it at this member, and until when. */
public record OrderedQuery(QueryCaller caller, long endsAt) {
    /**
     * The query as a read, which holds no share before {@link PendingReads.Read#takeShare}. It may wait for half of the
     * time that is left, and does not keep its batch in memory.
     */
    public PendingReads.Read atItsSlot(Bundle bundle, long now) {
        return new PendingReads.Read(
                caller, 0, bundle.session().compact(), bundle.payload().compact(), now + (endsAt - now) / 2, endsAt);
    }
}
