package io.concordat.node.internal.directory;

import io.concordat.change.internal.FrameLimits;
import io.concordat.change.internal.settings.PbftDefences;
import io.concordat.change.internal.settings.ReplaySettings;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.files.ClusterFile.GroupEntry;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.files.HostAddress;
import io.concordat.memory.internal.Consequences;
import io.concordat.memory.internal.HeapDemand;
import io.concordat.memory.internal.LimitLog;
import io.concordat.memory.internal.MemoryPlan;
import io.concordat.node.internal.code.ConfigurationChecks;
import io.concordat.node.internal.code.MachineCatalog;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The groups and the agreed settings with which a cluster begins. */
public record InitialSettings(List<GroupEntry> groups, Settings agreed) {
    /**
     * Adds the limits and defences that follow from the {@code chosen} keys of the cluster. Throws {@link
     * ConfigRefused}.
     *
     * @param own the keys of each node
     */
    public static InitialSettings of(String protocol, Map<String, String> chosen, Settings own, int nodes) {
        SortedMap<String, String> values = new TreeMap<>(
                PbftDefences.ofNewCluster(Settings.of(chosen), protocol, nodes).values());
        List<String> services =
                List.of(ConfigKeys.text(Settings.of(values), "services").split("\\s*,\\s*"));
        List<GroupEntry> groups = InitialGroups.of(services, values.getOrDefault("groups", ""));
        values.keySet().removeAll(ConfigKeys.OUTSIDE_SETTINGS);
        MemoryPlan plan = plan(values, groups.size(), own);
        Settings agreed =
                ConfigRefused.planned(() -> plan.requireQuota(groups.size())).settings();
        ConfigurationChecks.ofFrames(FrameLimits.of(ConfigKeys.limits(agreed), nodes), null);
        MachineCatalog.checkServices(services, agreed);
        ConfigurationChecks.ofGroupLimits(
                agreed, groups.stream().map(GroupEntry::name).toList());
        return new InitialSettings(groups, agreed);
    }

    /** The {@code chosen} settings with all limits that a new cluster stores. Throws {@link ConfigRefused}. */
    public static MemoryPlan plan(Map<String, String> chosen, int groups, Settings own) {
        Limits given = ConfigKeys.limits(Settings.of(ConfigKeys.expanded(chosen, Settings.NONE)));
        SortedMap<String, String> values =
                new TreeMap<>(PbftDefences.withoutOff(Settings.of(chosen)).values());
        // All remote clients share one key. A quarter of limits.connections stays for the other keys.
        values.putIfAbsent("limits.connections-per-client", Long.toString(3L * given.connections() / 4));
        // They all connect at once after a change of leader, and must not evict each other while they wait.
        values.putIfAbsent("limits.half-open-connections", "768");
        MemoryPlan plan = ConfigRefused.planned(() -> MemoryPlan.ofNewCluster(Settings.of(values), groups, own));
        ConfigKeys.checkNewLimits(Settings.NONE, plan.settings());
        return plan;
    }

    /** The keys of a node that joins or is restored, with a heap for {@code demand}. Throws {@link ConfigRefused}. */
    public static Settings ofNewMember(HeapDemand demand, Settings chosen) {
        Settings own = ConfigRefused.planned(() -> MemoryPlan.ofNewMember(demand, chosen))
                .appliedTo(chosen);
        LimitLog.write(Consequences.between(chosen, own, List.of()));
        return own;
    }

    /** {@code port} says where the port of a node is given. Throws {@link ConfigRefused}. */
    public static void checkNewNode(Map<String, String> own, String port) {
        ReplaySettings.mistake(Settings.of(own), group -> true).ifPresent(mistake -> {
            throw ConfigRefused.usage(mistake, "");
        });
        for (String key : List.of("listen", "http.listen")) {
            String address = own.get(key);
            if (address != null && HostAddress.parse(address, -1).port() >= 0) {
                throw ConfigRefused.usage(key + " = '" + address + "' has a port", "a host alone, and " + port);
            }
        }
    }
}
