package io.concordat.simulation.internal.byzantine;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.pbft.PbftMessage.Body;
import io.concordat.simulation.internal.byzantine.ByzantineReplica.Behaviour;
import java.util.ArrayList;
import java.util.List;

/** B41: sends batches that nobody has asked for. Each bundle in them costs its receiver a signature check. */
final class UnwantedBatches extends Behaviour {
    /** More than one of these bundles needs in a batch. */
    private static final int BUNDLE_BYTES = 300;

    private final Pace pace = new Pace();

    @Override
    void tick(ByzantineReplica replica) {
        int each = Math.min(
                1 + replica.context.messagesPerSecond() / 4,
                replica.start.limits().batchBytes() / BUNDLE_BYTES);
        FloodBundles useless = FloodBundles.of(replica);
        for (long due = pace.due(replica, each); due > 0 && useless != null; due--) {
            List<Bundle> bundles = new ArrayList<>();
            while (bundles.size() < each) {
                bundles.add(useless.ofInventedSession(1));
            }
            Batch batch = Batch.of(replica.executed() + 1, 0, 0, bundles);
            replica.sendAll(new Body(batch, batch.digest(replica.start.context())));
        }
    }
}
