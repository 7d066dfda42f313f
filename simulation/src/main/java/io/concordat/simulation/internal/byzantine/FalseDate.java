package io.concordat.simulation.internal.byzantine;

import io.concordat.protocol.Event;
import io.concordat.simulation.internal.byzantine.ByzantineReplica.Behaviour;
import java.time.Duration;

/** B47: a primary that gives some of its batches a false date: one that is seconds or a year off, or none. */
final class FalseDate extends Behaviour {
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();
    private static final long YEAR_MILLIS = Duration.ofDays(365).toMillis();

    @Override
    Event receive(Event event, ByzantineReplica replica) {
        if (!(event instanceof Event.Proposed proposed) || !replica.chance(20)) {
            return event;
        }
        replica.deviated();
        long date =
                switch (replica.below(5)) {
                    case 0 -> proposed.wallMillis() - HOUR_MILLIS;
                    case 1 -> proposed.wallMillis() + YEAR_MILLIS;
                    case 2 -> 0;
                    case 3 -> replica.anyNumber();
                    default -> proposed.wallMillis() + replica.below(120_000) - 60_000;
                };
        return new Event.Proposed(proposed.proposalId(), date, proposed.bundles());
    }
}
