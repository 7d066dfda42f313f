package io.concordat.engine.internal.replica;

import io.concordat.api.Condition;
import io.concordat.batch.Batch;
import io.concordat.batch.internal.BatchDate;
import io.concordat.change.internal.DateTolerance;
import io.concordat.engine.internal.clocks.PeerClocks;
import io.concordat.engine.internal.context.ReplicaContext;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Protocol;
import io.concordat.runtime.internal.ChecksDates;
import java.util.List;

/** Shows a protocol the wall clock, and tells the node's {@link PeerClocks} the dates that it decides or refuses. */
final class DateWatch {
    private final ReplicaContext context;
    private final Protocol protocol;
    private final PeerClocks clocks;
    private final long toleranceMillis;

    DateWatch(ReplicaContext context, Protocol protocol, PeerClocks clocks) {
        this.context = context;
        this.protocol = protocol;
        this.clocks = clocks;
        this.toleranceMillis =
                context.everyMember() ? DateTolerance.millis(context.setup().settings()) : DateTolerance.OFF;
    }

    void beforeStep() {
        if (protocol instanceof ChecksDates checking) {
            checking.wallClock(context.clock().wallMillis());
        }
    }

    /** {@code leader} is 0 if none is known. */
    void afterStep(List<Effect> effects, int leader) {
        ChecksDates.Misdated refused = protocol instanceof ChecksDates checking ? checking.misdated() : null;
        if (refused != null) {
            clocks.refused(refused.primary(), refused.wallMillis(), toleranceMillis);
            // Only a warning, because one malicious primary can cause it at all backups.
            context.conditions()
                    .warn(
                            Condition.DATE_REFUSED,
                            "it does not vote for the dates of node " + refused.primary()
                                    + ", which are further from its own clock than " + DateTolerance.KEY
                                    + ". Compare the members' clocks");
        }
        for (Effect effect : effects) {
            if (effect instanceof Effect.Apply apply && !apply.entries().isEmpty()) {
                decided(apply.entries().get(apply.entries().size() - 1).batch(), leader);
            }
        }
    }

    /** A learner gets its entries late, and so does a voter that catches up. */
    private void decided(Batch batch, int leader) {
        long offset = batch.wallMillis() - context.clock().wallMillis();
        if (toleranceMillis == DateTolerance.OFF || Math.abs(offset) <= toleranceMillis) {
            context.conditions().warn(Condition.DATE_REFUSED, null);
        }
        boolean own = leader == context.self();
        if (leader != 0
                && context.votes()
                && (!own || toleranceMillis != DateTolerance.OFF)
                && batch.wallMillis() != BatchDate.NONE
                && batch.index() >= protocol.catchUpIndex()) {
            clocks.decided(own ? 0 : leader, batch.wallMillis(), toleranceMillis);
        }
    }
}
