package io.concordat.node.internal.local;

import io.concordat.config.Settings;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigKeys;
import io.concordat.transport.InProcessNetwork;

/**
 * What the members and clients of a cluster in one process share.
 *
 * @param first epoch 0
 * @param settings all that the program has set
 */
public record LocalSetup(LocalCluster cluster, ClusterFile first, Settings settings, InProcessNetwork network) {
    public static LocalSetup of(LocalCluster cluster, String protocol, Settings settings) {
        return new LocalSetup(
                cluster,
                cluster.file(protocol, settings),
                settings,
                new InProcessNetwork(ConfigKeys.limits(settings).connectionOutboundBytes()));
    }

    /** False for a group of one of an earlier release, until {@link SingleMember} has converted it. */
    boolean changes() {
        return cluster.genesisEpoch() == 0;
    }
}
