package io.concordat.cli.internal;

import io.concordat.api.KeyedStore;
import io.concordat.api.StateMachine;
import io.concordat.change.Configuration;
import io.concordat.client.internal.change.ChangeRequests;
import io.concordat.error.ErrorCode;
import io.concordat.files.FileErrors;
import io.concordat.machine.internal.MachineOfType;
import io.concordat.machine.internal.MachineOnDisk;
import io.concordat.machine.internal.MachineVersions;
import io.concordat.node.internal.jars.MachineDeployment;
import io.concordat.node.internal.jars.MachineFolder;
import io.concordat.node.internal.jars.NamedMachine;
import io.concordat.node.internal.jars.NodeCode;
import io.concordat.remote.internal.connection.ClusterConnection;
import io.concordat.storage.internal.files.Volume;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The user's state machines, for commands that need their code. A {@link MachineFolder} completes the options. */
@Command
public final class MachineOptions {
    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec command;

    @Option(
            names = "--classpath",
            paramLabel = "JARS",
            description = "Jars with your state machines and services, separated by colons. By default, those that"
                    + " init, node or cluster up have stored in the directory.")
    private String classPath = "";

    @Option(
            names = "--machine",
            paramLabel = "GROUP=CLASS",
            description = "The class of a group's state machine, in place of the stored ones. Write CLASS:VERSION if"
                    + " its constructor takes the version, and append +disk to keep its state on disk. Repeat it for"
                    + " each group and each version, oldest first.")
    private List<String> machines = new ArrayList<>();

    @Option(
            names = "--type",
            paramLabel = "TYPE=CLASS",
            description = "As --machine, for all groups of a type. Repeatable.")
    private List<String> types = new ArrayList<>();

    /** Whether the command line names a machine. */
    public boolean namesMachines() {
        return !machines.isEmpty() || !types.isEmpty();
    }

    /** Only what the command line names. */
    public NodeCode given() {
        return new NodeCode(
                Stream.of(classPath.split(File.pathSeparator, -1))
                        .filter(entry -> !entry.isEmpty())
                        .flatMap(MachineOptions::expand)
                        .toList(),
                Stream.concat(
                                machines.stream().map(text -> NamedMachine.parse(text, false)),
                                types.stream().map(text -> NamedMachine.parse(text, true)))
                        .toList());
    }

    /** As for the JVM, {@code DIR/*} stands for the jars in a directory. */
    private static Stream<Path> expand(String entry) {
        if (!entry.equals("*") && !entry.endsWith(File.separator + "*")) {
            return Stream.of(Arguments.path(entry));
        }
        Path directory = Arguments.path(entry.substring(0, entry.length() - 1) + ".");
        try {
            return Files.notExists(directory)
                    ? Stream.of(directory.normalize())
                    : Volume.list(directory).stream()
                            .filter(file -> file.toString().matches("(?s).*\\.(jar|JAR)"));
        } catch (IOException e) {
            throw CommandFailed.usage("--classpath: cannot list " + FileErrors.describe(e), "a directory of jars");
        }
    }

    /** Checks the options, completed from {@code directory}, so that they can be stored. Null without options. */
    public @Nullable MachineDeployment deployment(Path directory) {
        NodeCode given = given();
        if (given.isEmpty()) {
            return null;
        }
        MachineDeployment deployment = new MachineDeployment(new MachineFolder(directory).complete(given));
        deployment.notes().forEach(note -> Output.say("note: " + PlainText.line(note)));
        return deployment;
    }

    /** For a class path that is not stored. Like the JVM's, it may have entries that do not exist. */
    public void warnOfMissingJars() {
        given().classPath().stream()
                .filter(Files::notExists)
                .forEach(entry -> Output.say("WARNING: --classpath names " + entry + ", which does not exist."));
    }

    /**
     * Loads all versions, none of them wrapped for the disk. The key is the name of a group or a type.
     *
     * @param directory may hold a folder of machines
     * @param store a constructor may also take that. It gets null if it needs another class of store
     */
    public SortedMap<String, Supplier<StateMachine>> load(
            @Nullable Path directory, @Nullable Supplier<? extends KeyedStore> store) {
        warnOfMissingJars();
        NodeCode code = directory == null ? given() : new MachineFolder(directory).complete(given());
        return code.inHeap().load(store);
    }

    /**
     * As above, for a client of a cluster. Of several stored versions it returns the active one,
     * because the newest is stored before an upgrade activates it.
     */
    public SortedMap<String, Supplier<StateMachine>> load(Supplier<? extends KeyedStore> store) {
        CommandSpec of = Objects.requireNonNull(command);
        ClientOptions target = clientOptions(of).findFirst().orElseGet(() -> ClientOptions.like(of));
        SortedMap<String, Supplier<StateMachine>> all = load(given().isComplete() ? null : directory(target), store);
        if (!namesMachines()) {
            chooseAmongStored(all, target);
        }
        return all;
    }

    /** The directory has the machines of all groups, whereas options name only those that the command needs. */
    private static void chooseAmongStored(SortedMap<String, Supplier<StateMachine>> all, ClientOptions target) {
        List<String> groups = MachineOfType.groupsAmong(all);
        if (groups.size() == 1) {
            target.defaultGroup(groups.get(0));
        }
        boolean severalTypes = all.size() - groups.size() > 1;
        if (severalTypes || all.values().stream().anyMatch(MachineVersions.class::isInstance)) {
            Configuration present = configuration(target);
            present.group(target.group()).flatMap(present::typeOf).ifPresent(type -> all.keySet()
                    .removeIf(name -> !name.equals(type) && !groups.contains(name)));
            all.replaceAll((name, versions) -> active(name, versions, present));
        }
    }

    private static Stream<ClientOptions> clientOptions(CommandSpec of) {
        return of.userObject() instanceof ClientOptions found
                ? Stream.of(found)
                : of.mixins().values().stream().flatMap(MachineOptions::clientOptions);
    }

    /** Null if there is no cluster, which a list of a machine's requests does not need. */
    private @Nullable Path directory(ClientOptions target) {
        try {
            return target.directory();
        } catch (CommandFailed e) {
            if (namesMachines()) {
                return null;
            }
            throw e.next("Name the cluster, or pass --classpath JARS --machine GROUP=CLASS.");
        }
    }

    private static Configuration configuration(ClientOptions target) {
        try (ClusterConnection connection = target.ofFirstGroup().connect()) {
            return ClientOptions.awaitRead(
                    ChangeRequests.through(connection.client()).configuration(target.timeout()), target.timeout());
        }
    }

    /** A group or type that the cluster does not have yet will begin with the newest version. */
    private static Supplier<StateMachine> active(String name, Supplier<StateMachine> stored, Configuration present) {
        List<Supplier<StateMachine>> versions = MachineVersions.of(stored);
        String running = MachineOfType.isType(stored)
                ? present.types().get(name)
                : present.group(name).map(group -> group.versions().get(0)).orElse(null);
        if (running == null) {
            return versions.get(versions.size() - 1);
        }
        return versions.stream()
                .filter(version -> version.get().version().equals(MachineOnDisk.ownVersion(running)))
                .findFirst()
                .orElseThrow(() -> new CommandFailed(
                        ErrorCode.WRONG_VERSION,
                        name + " runs version '" + running + "', which is not among the stored machines",
                        "a copy of the folder machines of a node, or --classpath and --machine for that version"));
    }
}
