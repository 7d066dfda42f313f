package io.concordat.simulation.internal.byzantine;

import io.concordat.engine.HostSetup;
import io.concordat.engine.internal.clocks.ClockMessage.ClockAnswer;
import io.concordat.protocol.Event;
import io.concordat.simulation.internal.byzantine.ByzantineReplica.Behaviour;
import io.concordat.simulation.internal.byzantine.TamperingTransport.Changes;
import io.concordat.transport.Frame;
import java.time.Duration;
import java.util.List;

/**
 * B47: tells each peer another false clock. As the primary, it gives some of its batches a false date: one that is
 * seconds or a year off, or none.
 */
final class FalseDate extends Behaviour {
    private static final long HOUR_MILLIS = Duration.ofHours(1).toMillis();
    private static final long YEAR_MILLIS = Duration.ofDays(365).toMillis();

    @Override
    Changes changes(HostSetup correct, ByzantineContext context, Runnable deviated) {
        long[] errors = {YEAR_MILLIS, -HOUR_MILLIS, 40_000, -40_000, Long.MAX_VALUE};
        return new Changes() {
            @Override
            public List<Frame> toNode(int node, Frame frame) {
                ClockAnswer answer = ClockFrames.answerIn(frame);
                if (answer == null) {
                    return List.of(frame);
                }
                long lie = answer.wallMillis() + errors[Math.floorMod(node + answer.askedAt() / 3_000, errors.length)];
                ClockAnswer forged = new ClockAnswer(answer.askedAt(), lie, lie);
                return List.of(ClockFrames.instead(frame, forged, correct.signer()));
            }
        };
    }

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
