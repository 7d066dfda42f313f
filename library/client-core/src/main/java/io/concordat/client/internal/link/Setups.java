package io.concordat.client.internal.link;

import io.concordat.change.ClusterMember;
import io.concordat.change.Roster;
import io.concordat.config.Limits;
import io.concordat.config.internal.FaultModel;
import io.concordat.protocol.ProtocolFactory.ReplyRule;

/** What the client derives from a {@link ClientSetup}. */
public final class Setups {
    private Setups() {}

    /** The same client in an epoch after the first. */
    public static ClientSetup in(ClientSetup setup, Roster roster, Limits ofEpoch) {
        return new ClientSetup(
                setup.cluster(),
                setup.group(),
                roster.voters().stream().map(ClusterMember::node).toList(),
                setup.clientKey(),
                setup.signer(),
                setup.dialer(),
                setup.runtime(),
                setup.callbacks(),
                ofEpoch,
                setup.timeouts(),
                roster.byzantine() ? ReplyRule.MATCHING : ReplyRule.LEADER);
    }

    /** The same client for another group. */
    public static ClientSetup ofGroup(ClientSetup setup, int group) {
        return new ClientSetup(
                setup.cluster(),
                group,
                setup.nodes(),
                setup.clientKey(),
                setup.signer(),
                setup.dialer(),
                setup.runtime(),
                setup.callbacks(),
                setup.limits(),
                setup.timeouts(),
                setup.replies());
    }

    /** How many nodes may fail while the group continues. */
    public static int toleratedFaults(ClientSetup setup) {
        return FaultModel.of(setup.replies().everyMember())
                .tolerated(setup.nodes().size());
    }
}
