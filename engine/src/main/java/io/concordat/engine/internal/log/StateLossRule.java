package io.concordat.engine.internal.log;

import io.concordat.change.internal.EpochHistory;
import java.util.Objects;

/**
 * When a handover ends a state loss. The lost disk may have voted in the new epoch already, unless the handover holds a
 * READY that was signed after the loss: the epoch did not exist before that signature. Only the handovers of the
 * group itself count, because the change of another group leaves this one in the epoch of its lost votes.
 */
final class StateLossRule {
    private StateLossRule() {}

    /**
     * Whether a log that goes from epoch {@code from} to the newest one of {@code history} has lost no promise there.
     *
     * @param noticedBy see {@link Watermark#noticedBy}
     */
    static boolean ends(EpochHistory history, long from, int node, long noticedBy) {
        return history.epochsAfter(from)
                .mapToObj(epoch -> history.into(epoch).handover().ready().get(node))
                .anyMatch(signed -> Objects.equals(signed, noticedBy));
    }
}
