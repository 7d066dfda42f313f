package io.concordat.node;

import io.concordat.api.StateMachine;
import io.concordat.config.Settings;
import io.concordat.engine.ChangeFeed;
import io.concordat.engine.HostSetup.HostedGroup;
import io.concordat.engine.internal.execution.MachineSource;
import io.concordat.engine.internal.execution.Thrown;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClusterFile;
import io.concordat.files.ClusterFile.GroupEntry;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.services.ServiceCatalog;
import io.concordat.services.Services;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The state machines of a node's groups: the services that the configuration names, or those of a program. */
final class StateMachines {
    private StateMachines() {}

    /**
     * All members must host the same groups. {@code cluster.toml} names them, so each member checks itself against it.
     * Throws {@link ConfigRefused} for a group without a state machine, and for a state machine without a group.
     */
    static List<HostedGroup> groups(
            ClusterFile cluster,
            SortedMap<String, Supplier<StateMachine>> machines,
            Settings settings,
            ServiceFronts fronts) {
        List<HostedGroup> hosted = new ArrayList<>();
        ChangeFeed feeds = changes(settings);
        for (GroupEntry group : cluster.groups()) {
            Supplier<StateMachine> machine = machines.get(group.name());
            if (!group.services().isEmpty()) {
                if (machine != null) {
                    throw differs(
                            "the group '" + group.name() + "' consists of the services " + group.services()
                                    + " and takes no other state machine",
                            "a group of its own: `concordat init DIR --group NAME`");
                }
                checkServices(group.services(), cluster.settings());
                machine = () -> fronts.attach(group.name(), services(group.services(), cluster.settings()));
            } else if (machine == null) {
                throw differs(
                        "cluster.toml names the group '" + group.name()
                                + "', for which this member has no state machine; every member must host it"
                                + (machines.isEmpty() ? "" : ". It has machines for " + machines.keySet()),
                        "a program that calls Concordat.node(directory).host(\"" + group.name() + "\", …)");
            }
            // Commands of services mean nothing to a program, so no program follows them.
            ChangeFeed changes = group.services().isEmpty() ? feeds.sibling() : null;
            hosted.add(new HostedGroup(group.id(), group.name(), machine, changes));
        }
        List<String> names = hosted.stream().map(HostedGroup::name).toList();
        for (String name : machines.keySet()) {
            if (!names.contains(name)) {
                throw differs(
                        "this cluster has no group '" + name + "' but " + names + "; all members host the same groups",
                        "a cluster made by `concordat init DIR --group " + name + "`");
            }
        }
        return hosted;
    }

    /** Refuses unknown names and broken providers before a log is opened. */
    private static void checkServices(List<String> names, Settings agreed) {
        try {
            services(names, agreed);
        } catch (ServiceConfigurationError | LinkageError e) {
            String cause = e.getCause() == null ? "" : ": " + Thrown.describe(e.getCause());
            throw ConfigRefused.usage(
                    "a service cannot be loaded: " + Thrown.describe(e) + cause,
                    "a class path with each provider and the libraries that it needs");
        }
    }

    /** {@code settings}: those of one node, whose groups get siblings of this feed. */
    static ChangeFeed changes(Settings settings) {
        return new ChangeFeed(ConfigKeys.bytes(settings, "changes.kept-bytes"));
    }

    /** Nodes compare it in the handshake: with other versions a command may have another result. */
    static String versions(List<HostedGroup> groups) {
        String versions = groups.stream()
                .map(group -> group.name() + " " + MachineSource.version(group.name(), group.machines()))
                .collect(Collectors.joining(", "));
        return ClusterFile.shown(versions, 64);
    }

    private static ConfigRefused differs(String message, String expected) {
        return new ConfigRefused(ErrorCode.WRONG_CONFIGURATION, message, expected);
    }

    /** {@code agreed}: those of the cluster. Throws {@link ConfigRefused}, naming the services there are. */
    static Services services(List<String> names, Settings agreed) {
        try {
            return ServiceCatalog.onClassPath().mount(names, ConfigKeys.limits(agreed), agreed);
        } catch (IllegalArgumentException e) {
            throw ConfigRefused.usage(
                    "services: " + e.getMessage(),
                    "names of services that this build has, and settings that they can use");
        }
    }
}
