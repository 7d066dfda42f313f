package io.concordat.node.internal.launch;

import io.concordat.NodeProvider;
import io.concordat.api.Node;
import io.concordat.api.StateMachine;
import io.concordat.change.internal.settings.ReplaySettings;
import io.concordat.config.Settings;
import io.concordat.engine.internal.execution.MachineFailure;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import io.concordat.error.StartRefused;
import io.concordat.files.ClientFile;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.files.NodeFile;
import io.concordat.node.internal.forming.Forming;
import io.concordat.node.internal.forming.FormingNode;
import io.concordat.node.internal.forming.MemberStart;
import io.concordat.node.internal.local.SingleMember;
import io.concordat.node.internal.local.SingleMemberPorts;
import io.concordat.node.internal.member.HostedNode;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Hosts a member of a cluster inside a program. */
public final class MemberProvider implements NodeProvider {
    @Override
    public Node start(
            Path home,
            SortedMap<String, Supplier<StateMachine>> machines,
            SortedMap<String, String> settings,
            Consumer<String> failed)
            throws StartRefused {
        // The listener may close the node, which waits for the thread that reports the failure.
        Consumer<String> later = reason -> ChangeFeed.LISTENERS.execute(() -> failed.accept(reason));
        try {
            MemberStart member = MemberStart.of(home, settings, machines);
            Forming forming = member.forming();
            if (forming != null) {
                return FormingNode.start(
                        member, forming, () -> RunningNode.start(member, later, UnaryOperator.identity()), later);
            }
            NodeFile.read(home); // names the mistake in a path better than the next line
            ClientFile.read(home.resolve(ClientFile.NAME)); // a program that could not use its node does not start
            return RunningNode.start(member, later, UnaryOperator.identity());
        } catch (ConfigRefused e) {
            throw HostedNode.refused(e);
        }
    }

    @Override
    public Node startAlone(
            @Nullable Path home,
            SortedMap<String, Supplier<StateMachine>> machines,
            SortedMap<String, String> settings,
            Consumer<String> failed)
            throws StartRefused {
        try {
            ConfigKeys.checkAlone(settings);
            ReplaySettings.mistake(Settings.of(settings), machines.keySet()::contains)
                    .ifPresent(Logs.of(MemberProvider.class)::warn);
            for (String key : settings.keySet()) {
                if (home == null && key.startsWith("log.")) {
                    Logs.of(MemberProvider.class)
                            .warn("{} has no effect in memory. Use Concordat.node(directory) to keep the data.", key);
                }
            }
            return new SingleMember(home, machines, Settings.of(settings), failed).start(null);
        } catch (ConfigRefused | MachineFailure | IOException e) {
            throw HostedNode.refused(e);
        }
    }

    @Override
    public Node startAloneWithPorts(
            Path home,
            String address,
            SortedMap<String, Supplier<StateMachine>> machines,
            SortedMap<String, String> settings,
            Consumer<String> failed)
            throws StartRefused {
        try {
            return start(home, machines, SingleMemberPorts.open(home, address, machines, settings), failed);
        } catch (ConfigRefused | MachineFailure | IOException e) {
            throw HostedNode.refused(e);
        }
    }
}
