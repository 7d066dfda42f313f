package io.concordat.cli.backup;

import io.concordat.api.StateMachine;
import io.concordat.change.ClusterMember;
import io.concordat.change.internal.MemberNames;
import io.concordat.cli.CommandFailed;
import io.concordat.cli.Output;
import io.concordat.cli.ResultCommand;
import io.concordat.cli.internal.Confirmation;
import io.concordat.files.ClientFile;
import io.concordat.files.NodeFile;
import io.concordat.node.ClusterRecovery;
import io.concordat.node.RestoredCluster;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Continues a cluster from one member. */
@Command(
        name = "recover",
        description = "Continue a cluster that has lost its quorum for good, from one stopped member. That"
                + " member becomes the only member of a new cluster, under raft. Acknowledged commands that"
                + " are missing from its log are lost. Its old files are kept. If the command is"
                + " interrupted, run it again.",
        footer = {
            "",
            "Examples:",
            "  concordat recover my/node-1 && concordat cluster up my",
            "  concordat recover my/node-1 --yes --classpath bank.jar --machine ledger=bank.Ledger",
            "",
            "Exit status: 0 recovered, 1 the node runs or is damaged, 2 not confirmed, 8 a state machine is missing."
        })
public final class RecoverCommand extends ResultCommand {
    private static final String WARNING =
            """
            WARNING: %s becomes the only member of a new cluster, under raft.
            Acknowledged commands that its log lacks are lost. All sessions end, and clients need the new cluster.toml.
            The other members must be stopped for good. If they form a quorum again, there are two clusters.""";

    @Parameters(paramLabel = "DIR/node-I", description = "The surviving member with the newest logs.")
    private Path home = Path.of("");

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Option(
            names = "--classpath",
            paramLabel = "JARS",
            description = "Jars with services and state machines of your own, which the launcher adds to the"
                    + " class path.")
    @SuppressWarnings("UnusedVariable")
    private @Nullable String classPath;

    @Option(
            names = "--machine",
            paramLabel = "GROUP=CLASS",
            description = "The class of the state machine for one of your program's groups. It needs a"
                    + " constructor without parameters. Repeatable.")
    private List<String> machines = new ArrayList<>();

    @Option(
            names = "--type",
            paramLabel = "TYPE=CLASS",
            description = "As --machine, for all groups of a type. Repeatable.")
    private List<String> types = new ArrayList<>();

    @Option(
            names = "--drop-key",
            paramLabel = "NAME|KEY",
            description = "Leave out this lost key. If too few administrators remain for admin.approvals, it falls"
                    + " to their number. Repeatable.")
    private List<String> lostKeys = new ArrayList<>();

    @Mixin
    private SecretOption secret = new SecretOption();

    @Mixin
    private FloorOption floor = new FloorOption();

    @Override
    public Integer call() throws IOException {
        int node = NodeFile.read(home).node();
        ClusterRecovery recovery = ClusterRecovery.of(home);
        for (String machine : machines) {
            int at = machine.indexOf('=');
            if (at < 1) {
                throw CommandFailed.usage("--machine " + machine + " names no group", "GROUP=CLASS");
            }
            recovery.host(machine.substring(0, at), supplier(machine.substring(at + 1)));
        }
        for (String type : types) {
            int at = type.indexOf('=');
            if (at < 1) {
                throw CommandFailed.usage("--type " + type + " names no type", "TYPE=CLASS");
            }
            Supplier<StateMachine> ofType = supplier(type.substring(at + 1));
            recovery.hostType(type.substring(0, at), group -> ofType.get());
        }
        secret.file().ifPresent(recovery::secret);
        lostKeys.forEach(recovery::dropKey);
        Warnings warnings = new Warnings();
        recovery.floor(floor.least).onWarning(warnings);
        if (!yes) {
            confirm();
        }
        RestoredCluster made = recovery.run();
        NewMembers members = NewMembers.in(home);
        ClusterMember survivor = members.all().get(0);
        Output.say("WARNING: acknowledged commands that node " + MemberNames.shown(survivor) + " did not have are lost."
                + " The cluster has one member under raft and tolerates no fault: "
                + (members.joinWithSecret()
                        ? "start it, then empty the directories of the others and start them."
                                + " They join with the secret."
                        : "add members with `concordat member add`."));
        secret.file().ifPresent(given -> members.noteIfSecretIsVoid());
        if (Files.exists(home.resolve(ClientFile.ADMIN))) {
            Output.say("note: " + home.resolve(ClientFile.ADMIN) + " is the key of an administrator. Keep a copy on"
                    + " another machine: it may be the only one.");
        }
        Map<String, Object> facts = RestoreCommand.facts(made, home);
        facts.put("node", node);
        facts.put("members", members.json());
        warnings.addTo(facts);
        output.result(
                facts,
                "recovered " + home + ": " + BackupCommand.upTo(made.indexes())
                        + ". Give clients the new cluster.toml. Start it when the old leases have ended");
        return 0;
    }

    private void confirm() throws IOException {
        if (Confirmation.given(WARNING.formatted(home))) {
            return;
        }
        throw CommandFailed.usage(
                "recover was not confirmed, and nothing was changed. Acknowledged commands that " + home
                        + " lacks would be lost",
                "the answer yes, or --yes");
    }

    private static Supplier<StateMachine> supplier(String name) {
        Constructor<? extends StateMachine> constructor;
        try {
            constructor = Class.forName(name).asSubclass(StateMachine.class).getDeclaredConstructor();
            constructor.setAccessible(true);
        } catch (ReflectiveOperationException | ClassCastException | LinkageError e) {
            throw CommandFailed.usage(
                    "the state machine " + name + " cannot be loaded: " + e,
                    "a class in --classpath that implements StateMachine and has a constructor without parameters");
        }
        return () -> {
            try {
                return constructor.newInstance();
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException("the constructor of " + name + " has failed", e);
            }
        };
    }
}
