package io.concordat.memory.internal;

import static io.concordat.memory.internal.MemorySetting.PER_CLIENT;
import static io.concordat.memory.internal.MemorySetting.STATE;

import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.GroupUse;
import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.change.internal.settings.EtcdQuota;
import io.concordat.config.Settings;
import io.concordat.config.internal.ByteSizes;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * A limit that a change lowers, and how much of it a group, a key or an etcd store uses already.
 *
 * @param setting the one that raises it again
 */
record LoweredLimit(String user, String setting, long used, long limit) {
    /** All that {@code next} lowers for the groups of {@code present}. */
    static List<LoweredLimit> between(Configuration present, Settings next, ClusterMemory memory) {
        List<LoweredLimit> all = new ArrayList<>();
        Function<String, GroupLimits> limitsBefore = GroupLimits.ofEach(present.settings());
        Function<String, GroupLimits> limitsAfter = GroupLimits.ofEach(next);
        Set<String> withOwnLimit = GroupLimits.byGroup(next).keySet();
        for (GroupDefinition group : present.groups()) {
            String name = "group " + group.name();
            GroupUse use = memory.useOf(group.id());
            GroupLimits before = limitsBefore.apply(group.name());
            GroupLimits after = limitsAfter.apply(group.name());
            if (after.state() < before.state()) {
                String setting = withOwnLimit.contains(group.name()) ? GroupLimits.BY_GROUP : STATE.key;
                all.add(new LoweredLimit(name, setting, use.state(), after.state()));
            }
            if (after.perClient() < before.perClient()) {
                use.ofKeys().forEach((key, bytes) -> {
                    String user = nameOf(key, present) + " in " + name;
                    all.add(new LoweredLimit(user, PER_CLIENT.key, bytes, after.perClient()));
                });
            }
            if (use.ofEtcd() > 0) {
                EtcdQuota quota = EtcdQuota.of(next, group.name());
                if (quota.effective()
                        < EtcdQuota.of(present.settings(), group.name()).effective()) {
                    String setting = quota.shortfall() == null ? EtcdQuota.KEY : "the limits of that group";
                    all.add(new LoweredLimit("the etcd store in " + name, setting, use.ofEtcd(), quota.effective()));
                }
            }
        }
        return all;
    }

    private static String nameOf(Bytes key, Configuration in) {
        return in.clients().stream()
                .filter(client -> client.key().equals(key))
                .map(client -> "the client key " + (client.name().isEmpty() ? key.toHex() : client.name()))
                .findFirst()
                .orElse("a client key");
    }

    long percent() {
        return 100 * used / Math.max(1, limit);
    }

    boolean reachesWarning() {
        return percent() >= GroupUse.WARNING_PERCENT;
    }

    String warning() {
        return "The change leaves " + user + (used >= limit ? " full" : " nearly full") + ": it uses " + percent()
                + "% of " + ByteSizes.exact(limit) + ". At the limit, commands that add data fail. Delete data, or"
                + " raise " + setting + ".";
    }
}
