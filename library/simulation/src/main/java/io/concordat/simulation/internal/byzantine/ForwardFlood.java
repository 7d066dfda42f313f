package io.concordat.simulation.internal.byzantine;

import io.concordat.simulation.internal.byzantine.ByzantineReplica.Behaviour;
import org.jspecify.annotations.Nullable;

/** B43: a backup that forwards a flood of valid commands of its own client, to get them round the primary's queue. */
final class ForwardFlood extends Behaviour {
    private static final int COMMANDS_EACH = 25;

    /** One dropped bundle leaves a gap, after which the commands of that session would cost nothing. */
    private static final int BUNDLES_PER_SESSION = 400;

    private final Pace pace = new Pace();
    private @Nullable FloodBundles session;
    private long sent;

    @Override
    void tick(ByzantineReplica replica) {
        for (long due = pace.due(replica, COMMANDS_EACH); due > 0 && replica.isBackup(); due--) {
            boolean opens = sent++ % BUNDLES_PER_SESSION == 0;
            session = opens ? FloodBundles.of(replica) : session;
            if (session != null) {
                replica.send(
                        replica.primary(), replica.forward(opens ? session.open() : session.commands(COMMANDS_EACH)));
            }
        }
    }
}
