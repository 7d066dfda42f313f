package io.concordat.node.internal.forming;

import io.concordat.api.StateMachine;
import io.concordat.engine.internal.execution.MachineFailure;
import io.concordat.error.StartRefused;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.files.NodeFile;
import io.concordat.node.internal.directory.EpochFiles;
import io.concordat.node.internal.directory.NodeDirectory;
import io.concordat.node.internal.member.HostedNode;
import io.concordat.remote.internal.forming.FormSettings;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The start of a member, whose directory may still have to be formed. Methods also throw {@link ConfigRefused}.
 *
 * @param plan null for a member without a list of peers
 * @param own keys that override {@code node.toml}
 */
public record MemberStart(
        Path home,
        @Nullable FormingPlan plan,
        SortedMap<String, String> own,
        SortedMap<String, Supplier<StateMachine>> machines) {
    private static final Logger LOG = Logs.of(MemberStart.class);

    /** With what the environment adds to {@code settings}. */
    public static MemberStart of(
            Path home, SortedMap<String, String> settings, SortedMap<String, Supplier<StateMachine>> machines) {
        SortedMap<String, String> all = FormSettings.complete(home, settings, System.getenv());
        FormingPlan plan = FormSettings.forms(all) ? FormingPlan.of(all) : null;
        if (plan == null
                && !System.getenv()
                        .getOrDefault(FormSettings.SETTINGS_VARIABLE, "")
                        .isBlank()) {
            LOG.warn(
                    "{} has no effect, because this node has no list of peers. Write its settings into {}.",
                    FormSettings.SETTINGS_VARIABLE,
                    home.resolve(NodeFile.NAME));
        }
        return new MemberStart(home, plan, plan == null ? all : plan.own(), new TreeMap<>(machines));
    }

    /** Null if the node can start now. */
    public @Nullable Forming forming() throws StartRefused {
        try {
            return plan == null || FormingDirectory.isStored(home) ? null : Forming.open(home, plan, machines);
        } catch (IOException | MachineFailure e) {
            throw HostedNode.refused(e);
        }
    }

    /** {@code node.toml} with the overrides, once the directory is known to belong to the plan. */
    public NodeFile checkedFile() throws StartRefused {
        NodeFile file = NodeFile.read(home).with(own);
        if (plan != null) {
            NodeDirectory directory = NodeDirectory.read(home, file);
            plan.requireOwn(directory);
            warnOfIgnored(plan, directory);
        }
        return file;
    }

    private static void warnOfIgnored(FormingPlan plan, NodeDirectory directory) {
        EpochFiles epochs = directory.epochs();
        ClusterFile now = epochs.known().configuration() == null
                ? epochs.file()
                : epochs.first().at(epochs.known().configuration());
        SortedMap<String, String> present = ConfigKeys.inForce(now.settings());
        present.put("protocol", now.protocol());
        List<String> ignored = plan.agreed().keySet().stream()
                .filter(key -> present.containsKey(key) || !ConfigKeys.OUTSIDE_SETTINGS.contains(key))
                .filter(key -> !ConfigKeys.same(key, plan.agreed().get(key), present.get(key)))
                .toList();
        if (!ignored.isEmpty()) {
            LOG.warn(
                    "The cluster has other values for {}. The given ones count only when a cluster forms; use"
                            + " `concordat config set`.",
                    ignored);
        }
        directory.warnUnlessAt(plan.self().address());
    }
}
