package io.concordat.simulation.internal.byzantine;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.pbft.PbftMessage.Forward;
import io.concordat.protocol.Event;
import io.concordat.simulation.internal.byzantine.ByzantineReplica.Behaviour;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** B39: a primary that proposes a request only when a backup has forwarded it, which is before any backup complains. */
final class OnlyForwards extends Behaviour {
    private final SortedSet<Bytes> forwarded = new TreeSet<>();

    @Override
    Event receive(Event event, ByzantineReplica replica) {
        if (event instanceof Event.Received received && received.message() instanceof Forward forward) {
            forwarded.add(forward.bundle().digest().bytes());
        }
        if (!(event instanceof Event.Proposed proposed)) {
            return event;
        }
        List<Bundle> served = new ArrayList<>();
        for (Bundle bundle : proposed.bundles()) {
            if (forwarded.remove(bundle.digest().bytes())) {
                served.add(bundle);
            } else {
                replica.deviated();
            }
        }
        return new Event.Proposed(proposed.proposalId(), proposed.wallMillis(), served);
    }
}
