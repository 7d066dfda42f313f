package io.concordat.simulation.internal.byzantine;

import io.concordat.pbft.PbftMessage.Beat;
import io.concordat.simulation.internal.byzantine.ByzantineReplica.Behaviour;

/** B42: asks all members for their whole log, again and again. Each request is short, and its answer long. */
final class LogRequests extends Behaviour {
    private static final int SLOTS_PER_ANSWER = 256;

    private final Pace pace = new Pace();
    private long after = 1;

    @Override
    void tick(ByzantineReplica replica) {
        for (long due = pace.due(replica, SLOTS_PER_ANSWER); due > 0; due--) {
            after = after + 2 * SLOTS_PER_ANSWER < replica.executed() ? after + SLOTS_PER_ANSWER : 1;
            replica.sendAll(new Beat(replica.view(), after, 1, true, true, true, false, 0));
        }
    }
}
