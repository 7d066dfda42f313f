package io.concordat.node.internal.directory;

import io.concordat.config.Settings;
import io.concordat.files.ClusterFile;
import io.concordat.files.ClusterFile.GroupEntry;
import io.concordat.files.ConfigKey;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.memory.internal.Consequences;
import io.concordat.memory.internal.HeapDemand;
import io.concordat.memory.internal.LimitLog;
import io.concordat.memory.internal.MemoryPlan;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a user has set for a new cluster and its nodes, checked and put to the {@link MemoryPlan}. Methods refuse with
 * {@link ConfigRefused}.
 */
public final class ChosenSettings {
    private final Settings all;

    public ChosenSettings(Map<String, String> agreed, Map<String, String> own) {
        SortedMap<String, String> values = new TreeMap<>(agreed);
        values.putAll(own);
        this.all = Settings.of(values);
    }

    /** As {@link MemoryPlan#grownHeap}. */
    public Map<String, String> grownHeap() {
        return MemoryPlan.grownHeap(checked(), groups(), all);
    }

    /** As {@link MemoryPlan#exceedsHeap}. */
    public boolean exceedHeap() {
        return MemoryPlan.exceedsHeap(checked(), groups(), all);
    }

    /** Logs what has followed from these settings in {@code made}, whose nodes have the keys {@code own}. */
    public void logConsequences(ClusterFile made, Settings own) {
        List<String> etcdGroups = made.groups().stream()
                .filter(group -> group.services().contains("etcd"))
                .map(GroupEntry::name)
                .toList();
        HeapDemand planned = new HeapDemand(made.settings(), made.groups().size());
        LimitLog.write(Consequences.ofNewCluster(all, planned, own, etcdGroups));
    }

    /** The settings, with those checked that the plan reads. */
    private Settings checked() {
        all.values().forEach((key, value) -> {
            ConfigKey known = ConfigKeys.named(key);
            if (key.startsWith("limits.") || known.kind() == ConfigKey.Kind.BYTES) {
                known.check(value);
            }
        });
        ConfigKeys.limits(Settings.of(ConfigKeys.expanded(all.values(), Settings.NONE)));
        return all;
    }

    private int groups() {
        return InitialGroups.of(List.of(), all.text("groups", "")).size();
    }
}
