package io.concordat.engine.internal.execution;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.config.Membership;

/**
 * Which batches are executed under revision 1, the rules of data format 1. They must give the same state as then, byte
 * for byte, because PBFT's checkpoints have signed its hash.
 *
 * <p>Members are upgraded with logs of different lengths, so the log itself shows where revision 1 ends: before the
 * first batch with a bundle that its clients could not write. Entries of the state keep their old encoding until they
 * are written again.
 */
final class FirstRevision {
    private FirstRevision() {}

    /** Whether it applies to {@code batch}, given whether it applied to the batch {@code before}. */
    static boolean appliesTo(Batch batch, boolean before) {
        Membership genesis = batch.membership();
        if (batch.index() == 1 && genesis != null) {
            // Later formats keep the keys of clients out of the log.
            return !genesis.clientKeys().isEmpty();
        }
        return before && batch.bundles().stream().noneMatch(FirstRevision::isLater);
    }

    private static boolean isLater(Bundle bundle) {
        return switch (bundle.kind()) {
            case OPEN -> bundle.eventsAcknowledged() != 0;
            case KEEP_ALIVE -> bundle.firstNumber() != 0;
            case END -> true;
            case COMMANDS, CLOSE, QUERY -> false;
        };
    }
}
