package io.concordat.simulation.internal.world;

import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.config.Limits;
import io.concordat.config.Settings;
import io.concordat.pbft.PbftFactory;
import io.concordat.protocol.ProtocolFactory;
import io.concordat.raft.RaftFactory;
import io.concordat.simulation.internal.plan.SimulationPlan;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** How the configurations of a simulated cluster name its protocol, its limits and the builds of its machines. */
public final class Configurations {
    /** The type that every node hosts. */
    public static final String TYPE = "tenant";

    /** How many builds every node has of each version of the machine. They differ only in the simulator's wrapper. */
    public static final int BUILDS = 5;

    private static final String SESSIONS = "limits.sessions";
    private static final String SESSIONS_PER_CLIENT = "limits.sessions-per-client";
    private static final String BUNDLE_BYTES = "limits.bundle-bytes";
    private static final String BATCH_BYTES = "limits.batch-bytes";

    private Configurations() {}

    /** The plan's own factory serves its protocol in all epochs: a test may have decorated it. */
    public static ProtocolFactory protocol(SimulationPlan plan, Configuration configuration) {
        String name = configuration.roster().protocol();
        if (name.equals(plan.protocol.name())) {
            return plan.protocol;
        }
        return configuration.roster().byzantine() ? new PbftFactory() : new RaftFactory();
    }

    /** {@code settings}, and those of {@code limits} that can change. */
    public static Settings with(Settings settings, Limits limits) {
        TreeMap<String, String> values = new TreeMap<>(settings.values());
        values.put(SESSIONS, Integer.toString(limits.sessions()));
        values.put(SESSIONS_PER_CLIENT, Integer.toString(limits.sessionsPerClient()));
        values.put(BUNDLE_BYTES, Integer.toString(limits.bundleBytes()));
        values.put(BATCH_BYTES, Integer.toString(limits.batchBytes()));
        return Settings.of(values);
    }

    public static Limits limits(Configuration configuration, Limits others) {
        Map<String, String> values = configuration.settings().values();
        return others.with(Map.of(
                "sessions", Integer.parseInt(values.getOrDefault(SESSIONS, "")),
                "sessionsPerClient", Integer.parseInt(values.getOrDefault(SESSIONS_PER_CLIENT, "")),
                "bundleBytes", Integer.parseInt(values.getOrDefault(BUNDLE_BYTES, "")),
                "batchBytes", Integer.parseInt(values.getOrDefault(BATCH_BYTES, ""))));
    }

    static long electionNanos(Configuration configuration) {
        return configuration.settings().durationNanos("raft.election-timeout", "500ms");
    }

    public static String name(int group) {
        return group == SimulatedWorld.GROUP ? "main" : "group-" + group;
    }

    public static GroupDefinition group(int id, int build, long since) {
        return new GroupDefinition(id, name(id), List.of(), List.of(Integer.toString(build)), since);
    }

    /** How many of the plan's upgrades lie before this build. */
    public static int upgradesBefore(int build) {
        return build / BUILDS;
    }

    public static int build(GroupDefinition group) {
        return Integer.parseInt(group.versions().get(0));
    }
}
