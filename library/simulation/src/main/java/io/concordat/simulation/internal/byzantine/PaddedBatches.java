package io.concordat.simulation.internal.byzantine;

import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.simulation.internal.byzantine.ByzantineReplica.Behaviour;
import java.util.List;

/** B38: a slow primary that adds a large, useless bundle to each batch, so that its delay looks like a thin link. */
final class PaddedBatches extends Behaviour {
    private static final int PADDING_BYTES = 100_000;

    private final Delay delay = Delay.ofProposals(20);

    @Override
    Event receive(Event event, ByzantineReplica replica) {
        if (!(event instanceof Event.Proposed proposed) || proposed.bundles().isEmpty()) {
            return event;
        }
        FloodBundles useless = FloodBundles.of(replica);
        int bytes = Math.min(PADDING_BYTES, replica.start.limits().bundleBytes() / 2);
        return useless == null ? event : replica.withBundles(proposed, List.of(useless.ofInventedSession(bytes)));
    }

    @Override
    void send(Effect.Send send, ByzantineReplica replica) {
        delay.send(send, replica);
    }

    @Override
    void tick(ByzantineReplica replica) {
        delay.tick(replica);
    }
}
