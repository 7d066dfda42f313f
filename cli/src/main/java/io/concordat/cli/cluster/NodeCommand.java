package io.concordat.cli.cluster;

import io.concordat.cli.change.JoinCommand;
import io.concordat.cli.internal.CommandFailed;
import io.concordat.cli.internal.MachineOptions;
import io.concordat.cli.internal.PathArguments;
import io.concordat.cli.internal.ResultCommand;
import io.concordat.cli.internal.UnusedOptions;
import io.concordat.engine.HostSetup;
import io.concordat.error.StartRefused;
import io.concordat.files.NodeFile;
import io.concordat.jepsen.nemesis.ByzantineNode;
import io.concordat.node.internal.jars.MachineDeployment;
import io.concordat.node.internal.jars.MachineFolder;
import io.concordat.node.internal.launch.NodeMain;
import io.concordat.node.internal.launch.RunningNode;
import io.concordat.remote.internal.forming.FormSettings;
import io.concordat.simulation.internal.byzantine.ByzantineKind;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Runs one node in the foreground. */
@Command(
        name = "node",
        description = "Run one node in the foreground, until SIGTERM.",
        footer = {
            "",
            "Examples:",
            "  concordat node my/node-1",
            "  concordat node data --peers a=h1:7400,b=h2:7400,c=h3:7400 --self a --secret secret",
            "  concordat node my/node-1 --classpath shop.jar --machine shop=shop.Shop",
            "  concordat node my/node-1 --classpath my-service.jar",
            "  concordat node my/node-1 --accept-moved     after a crash of all nodes and a move of their data",
            "  concordat node test/node-1 --byzantine silent --unsafe     tests only: a Byzantine member of pbft"
        })
public final class NodeCommand extends ResultCommand {
    @Parameters(
            paramLabel = "DIR/node-I",
            description = "The node's directory, as init or join has written it. With --peers, it may be empty.")
    private Path home = Path.of("");

    @Option(
            names = "--peers",
            paramLabel = "LIST",
            description = "Form or join a cluster with these founders, given as NAME=HOST:PORT,... (default:"
                    + " CONCORDAT_PEERS).")
    private @Nullable String peers;

    @Option(
            names = "--self",
            paramLabel = "NAME",
            description = "The name of this node among the peers, or NAME=HOST:PORT if it is not a founder"
                    + " (default: CONCORDAT_SELF).")
    private @Nullable String self;

    @Option(
            names = "--secret",
            paramLabel = "FILE",
            converter = PathArguments.Source.class,
            description = "The file with the secret of the peers, which has 32 or more random characters"
                    + " (default: CONCORDAT_SECRET_FILE).")
    private @Nullable Path secret;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Override a setting of node.toml. With --peers, it can also give an agreed setting for"
                    + " the first configuration.")
    private Map<String, String> settings = new TreeMap<>();

    @Mixin
    private MachineOptions code = new MachineOptions();

    @Mixin
    private DeploymentCheck check = new DeploymentCheck();

    @Option(
            names = "--byzantine",
            paramLabel = "KIND",
            description = "Behave as a Byzantine member, to test the other members (pbft only; needs --unsafe)."
                    + " See docs/understand/simulator.md for the kinds, which have names and numbers"
                    + " (B1..B47).")
    private @Nullable String byzantine;

    @Option(names = "--unsafe", description = "Confirm that this node is meant to be Byzantine.")
    private boolean unsafe;

    @Option(
            names = "--flood-rate",
            paramLabel = "N",
            description = "The messages per second that a flooding node sends to each other member (default 500).")
    private int floodRate = 500;

    @Option(
            names = "--accept-moved",
            description = "Confirm that data/ was copied here after a crash and that no newer copy exists, then"
                    + " exit. Start the node afterwards as usual. Without this confirmation, a node whose"
                    + " data was moved after a crash assumes that it has lost data, and recovers from the"
                    + " other nodes. If you confirm an older copy, acknowledged writes are lost.")
    private boolean acceptMoved;

    @Mixin
    private UnusedOptions unused = new UnusedOptions();

    @Override
    public Integer call() throws StartRefused, IOException {
        if (acceptMoved) {
            return accept();
        }
        UnaryOperator<HostSetup> customizer = customizer();
        JoinCommand.stopStarted(home);
        takeCode();
        NodeMain.run(home, given(), customizer);
        return 0;
    }

    private void takeCode() {
        if (!code.namesMachines() && !new MachineFolder(home).exists()) {
            addServices();
            return;
        }
        MachineDeployment deployment = code.deployment(home);
        if (deployment == null) {
            return;
        }
        boolean forms = FormSettings.forms(FormSettings.complete(home, given(), System.getenv()));
        if (!forms || Files.exists(home.resolve(NodeFile.NAME))) {
            // It refuses a directory that is no node's, before anything is written there.
            NodeFile.read(home);
            check.run(deployment, home);
        }
        deployment.storeInNode(home);
    }

    /** Without machines, the class path counts for this run alone, so it needs no writable directory. */
    private void addServices() {
        code.warnOfMissingJars();
        URL logging = code.given().addToThisThread().getResource("logback.xml");
        if (logging != null) {
            System.getProperties().putIfAbsent("logback.configurationFile", logging.toString());
        }
    }

    private SortedMap<String, String> given() {
        SortedMap<String, String> given = new TreeMap<>(settings);
        Optional.ofNullable(peers).ifPresent(list -> given.put(FormSettings.PEERS, list));
        Optional.ofNullable(self).ifPresent(name -> given.put(FormSettings.SELF, name));
        Optional.ofNullable(secret).ifPresent(file -> given.put(FormSettings.SECRET_FILE, file.toString()));
        return given;
    }

    private int accept() throws StartRefused {
        List<String> groups = RunningNode.acceptMoved(home);
        if (groups.isEmpty()) {
            throw CommandFailed.usage(
                    "nothing was changed: " + home + " was not copied while its node ran, or it lost its state in"
                            + " another way",
                    "a start without --accept-moved");
        }
        output.result(
                Map.of("accepted", groups),
                "accepted " + home + " as the newest copy of " + String.join(", ", groups)
                        + "; start the node as usual");
        return 0;
    }

    private UnaryOperator<HostSetup> customizer() {
        String kinds = byzantine;
        unused.noteIf(kinds == null, "without --byzantine", "--unsafe", "--flood-rate");
        if (kinds == null) {
            return UnaryOperator.identity();
        }
        if (!unsafe) {
            throw CommandFailed.usage(
                    "a Byzantine node is refused: it counts as one of the f that a cluster tolerates",
                    "--unsafe as well, on a cluster made for tests");
        }
        try {
            return new ByzantineNode(ByzantineKind.parse(kinds), floodRate, home);
        } catch (IllegalArgumentException e) {
            throw CommandFailed.usage(String.valueOf(e.getMessage()), "--byzantine KIND");
        }
    }
}
