package io.concordat.node.internal.directory;

import io.concordat.change.internal.FrameLimits;
import io.concordat.config.Settings;
import io.concordat.files.ClusterFile.GroupEntry;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.files.HostAddress;
import io.concordat.node.internal.code.ConfigurationChecks;
import io.concordat.node.internal.code.MachineCatalog;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The groups and the agreed settings with which a cluster begins. */
public record InitialSettings(List<GroupEntry> groups, Settings agreed) {
    /**
     * Adds the limits that follow from the {@code chosen} keys of the cluster. Throws {@link ConfigRefused}.
     *
     * @param own the keys of each node
     */
    public static InitialSettings of(Map<String, String> chosen, Settings own, int nodes) {
        SortedMap<String, String> values = new TreeMap<>(chosen);
        List<String> services =
                List.of(ConfigKeys.text(Settings.of(values), "services").split("\\s*,\\s*"));
        List<GroupEntry> groups = InitialGroups.of(services, values.getOrDefault("groups", ""));
        values.keySet().removeAll(ConfigKeys.OUTSIDE_SETTINGS);
        InitialLimits.addToCluster(values, groups.size(), own);
        Settings agreed = Settings.of(values);
        InitialLimits.requireQuota(agreed, groups.size());
        ConfigurationChecks.ofFrames(FrameLimits.of(ConfigKeys.limits(agreed), nodes), null);
        MachineCatalog.checkServices(services, agreed);
        ConfigurationChecks.ofGroupLimits(
                agreed, groups.stream().map(GroupEntry::name).toList());
        return new InitialSettings(groups, agreed);
    }

    /** {@code port} says where the port of a node is given instead. Throws {@link ConfigRefused}. */
    public static void requireHostsWithoutPorts(Map<String, String> own, String port) {
        for (String key : List.of("listen", "http.listen")) {
            String address = own.get(key);
            if (address != null && HostAddress.parse(address, -1).port() >= 0) {
                throw ConfigRefused.usage(key + " = '" + address + "' has a port", "a host alone, and " + port);
            }
        }
    }
}
