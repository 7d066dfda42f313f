package io.concordat.node.internal.local;

import io.concordat.change.internal.settings.CommandLimits;
import io.concordat.config.Settings;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.memory.internal.Consequences;
import io.concordat.memory.internal.LimitLog;
import io.concordat.memory.internal.MemoryPlan;
import io.concordat.node.internal.directory.LocalCluster;
import io.concordat.transport.internal.InProcessNetwork;
import java.util.List;

/**
 * What the members and clients of a cluster in one process share.
 *
 * @param first epoch 0
 * @param settings all that the program has set
 */
public record LocalSetup(LocalCluster cluster, ClusterFile first, Settings settings, InProcessNetwork network) {
    public static LocalSetup of(LocalCluster cluster, String protocol, Settings chosen) {
        // A group of one gets its settings at each start. Those of an older program must mean what they meant before.
        Settings settings = chosen;
        String command = chosen.values().get(CommandLimits.KEY);
        if (command != null) {
            ConfigKeys.named(CommandLimits.KEY).check(command);
            Settings expanded = Settings.of(ConfigKeys.expanded(chosen.values(), Settings.NONE));
            long heap = Runtime.getRuntime().maxMemory();
            settings = ConfigRefused.planned(() -> MemoryPlan.ofCommands(Settings.NONE, expanded, heap))
                    .settings();
            LimitLog.write(new Consequences(
                    Consequences.between(chosen, settings, List.of()).limits(), List.of()));
        }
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
