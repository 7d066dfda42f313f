package io.concordat.simulation.internal.byzantine;

import io.concordat.batch.Bundle;
import io.concordat.protocol.Event;
import io.concordat.simulation.internal.byzantine.ByzantineReplica.Behaviour;
import java.util.ArrayList;
import java.util.List;

/**
 * B46: a primary that proposes a flood of its own client, past its queue. The backups accept it, because they learn
 * what a command costs only by executing it.
 */
final class StuffedBatches extends Behaviour {
    private static final int COMMANDS_EACH = 25;

    private final Pace pace = new Pace();

    @Override
    Event receive(Event event, ByzantineReplica replica) {
        if (!(event instanceof Event.Proposed proposed) || proposed.bundles().isEmpty()) {
            return event;
        }
        long due = pace.due(replica, COMMANDS_EACH);
        FloodBundles session = FloodBundles.of(replica);
        if (due == 0 || session == null) {
            return event;
        }
        List<Bundle> flood = new ArrayList<>(List.of(session.open()));
        while (flood.size() <= due) {
            flood.add(session.commands(COMMANDS_EACH));
        }
        return replica.withBundles(proposed, flood);
    }
}
