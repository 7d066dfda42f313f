package io.concordat.node.internal.jars;

import io.concordat.api.StateMachine;
import io.concordat.change.Configuration;
import io.concordat.change.GroupDefinition;
import io.concordat.engine.internal.execution.MachineFailure;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.node.internal.code.FirstConfiguration;
import io.concordat.node.internal.code.MachineCatalog;
import io.concordat.node.internal.directory.HomeSwap;
import io.concordat.node.internal.directory.NodeHomes;
import io.concordat.platform.internal.Providers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Jars and machines that have been checked, and may be stored in the directories of a cluster. All checks come before
 * the first write, so a mistake leaves every node able to restart. Refusals are {@link ConfigRefused}.
 */
public final class MachineDeployment {
    private static final int MAX_JARS = 1_000;
    private static final int MAX_MACHINES = 1_000;

    private final List<CheckedJar> jars;
    private final NodeCode code;
    private final MachineCatalog catalog;

    /** Reads the jars, and constructs each machine. */
    public MachineDeployment(NodeCode given) {
        if (given.machines().size() > MAX_MACHINES) {
            throw ConfigRefused.usage("too many machines are named", "at most " + MAX_MACHINES);
        }
        jars = withLibraries(given.classPath());
        code = new NodeCode(jars.stream().map(CheckedJar::file).toList(), given.machines());
        catalog = catalogOf(code);
    }

    /** The copies have other names, so their manifests would no longer lead to their libraries. */
    private static List<CheckedJar> withLibraries(List<Path> classPath) {
        Map<Path, CheckedJar> found = new LinkedHashMap<>();
        Deque<Path> waiting = new ArrayDeque<>(classPath);
        while (!waiting.isEmpty()) {
            Path file = waiting.remove();
            Path key = file.toAbsolutePath().normalize();
            if (found.containsKey(key)) {
                continue;
            } else if (found.size() == MAX_JARS) {
                throw ConfigRefused.usage("--classpath names too many jars", "at most " + MAX_JARS);
            }
            CheckedJar jar = CheckedJar.of(file);
            found.put(key, jar);
            // As in the JVM, they come directly after the jar that names them.
            for (int i = jar.libraries().size() - 1; i >= 0; i--) {
                waiting.addFirst(jar.libraries().get(i));
            }
        }
        return List.copyOf(found.values());
    }

    /** Leaves the thread's class loader as it was, so that a node in this process uses only the copies. */
    private static MachineCatalog catalogOf(NodeCode code) {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try {
            SortedMap<String, Supplier<StateMachine>> machines = code.load(null);
            code.machines().forEach(machine -> machine.tryOut(Providers.programLoader()));
            return new MachineCatalog(machines, true);
        } catch (MachineFailure e) {
            throw ConfigRefused.usage(String.valueOf(e.getMessage()), "a machine that starts, as in a TestCluster");
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    /** Gives a node without machines those of the cluster's directory above it, if there are any. */
    public static void inherit(Path home) {
        MachineFolder own = new MachineFolder(home);
        MachineFolder shared = own.exists() ? null : ofCluster(home);
        if (shared != null && shared.exists()) {
            NodeCode code = shared.read();
            own.store(code.classPath().stream().map(CheckedJar::of).toList(), code.machines());
        }
    }

    /** Null unless {@code home} belongs to a node, and lies in the directory of its cluster. */
    private static @Nullable MachineFolder ofCluster(Path home) {
        Path file = home.resolve(ClusterFile.NAME);
        Path parent = home.toAbsolutePath().normalize().getParent();
        if (parent == null || !Files.exists(file) || !Files.exists(parent.resolve(ClusterFile.NAME))) {
            return null;
        }
        Path shared =
                HomeSwap.clusterDirectory(home, ClusterFile.read(file).id().toHex());
        return shared == null ? null : new MachineFolder(shared);
    }

    /** The names of the single groups. */
    public List<String> groups() {
        return code.groups();
    }

    /** Sentences about libraries in the jars that will not be used. */
    public List<String> notes() {
        return jars.stream()
                .filter(jar -> !jar.bundled().isEmpty())
                .map(jar -> jar.file() + " contains " + String.join(" and ", jar.bundled())
                        + ", but the classes of this program are used instead. Give Concordat the scope provided.")
                .toList();
    }

    /**
     * Refuses machines with which the nodes in {@code directory} could not start.
     *
     * @param directory the directory of a cluster or a node
     * @return the newest configuration that it knows
     */
    public Configuration requireFit(Path directory) {
        NodeHomes homes = new NodeHomes(directory);
        Configuration newest = homes.history().configuration();
        try {
            if (newest == null) {
                newest = FirstConfiguration.of(homes.first(), catalog, null, false);
                List<String> groups =
                        newest.groups().stream().map(GroupDefinition::name).toList();
                startedIn(homes).findFirst().ifPresent(started -> requireVersionOf(started, groups));
            }
            catalog.require(newest);
            return newest;
        } catch (ConfigRefused e) {
            throw new ConfigRefused(e.code(), e.getMessage() + ". Nothing was changed", e.expected());
        } catch (StorageException e) {
            throw new IllegalStateException("no disk was read", e);
        }
    }

    private static Stream<NodeCode> startedIn(NodeHomes homes) {
        return homes.all().values().stream()
                .map(home -> new MachineFolder(home).started())
                .filter(started -> !started.isEmpty());
    }

    /**
     * Refuses changed code under unchanged versions, because the members would give different results during a rolling
     * restart. Code with which one of the nodes has started is accepted, so that a deployment can go on or go back.
     *
     * @param known what {@link #requireFit} has returned
     */
    public void requireNewVersionForChanges(Path directory, Configuration known) {
        if (offersUpgrade(known)) {
            return;
        }
        List<Optional<String>> changes = startedIn(new NodeHomes(directory))
                .map(started -> CodeChange.between(started, code).filter(change -> keepsVersionsOf(started)))
                .toList();
        if (!changes.isEmpty() && changes.stream().allMatch(Optional::isPresent)) {
            throw new ConfigRefused(
                    ErrorCode.WRONG_VERSION,
                    changes.get(0).orElseThrow() + ", but no machine has a new version. Members that run different code"
                            + " under one version diverge, and can change results that clients have received."
                            + " Nothing was changed",
                    "the change in a new version(), with --machine for the old and the new one; or --same-version, if"
                            + " every command and timer gives the same result as before");
        }
    }

    /** A version that is not active yet may still be corrected. */
    private boolean offersUpgrade(Configuration known) {
        SortedMap<String, List<String>> offered = catalog.abilities().machines();
        return known.groups().stream().anyMatch(group -> {
            List<String> versions = offered.getOrDefault(known.typeOf(group).orElse(group.name()), List.of());
            return !versions.isEmpty() && !group.versions().contains(versions.get(versions.size() - 1));
        });
    }

    private boolean keepsVersionsOf(NodeCode started) {
        SortedMap<String, List<String>> before = versionsOf(started);
        SortedMap<String, List<String>> offered = catalog.abilities().machines();
        return !before.isEmpty()
                && before.entrySet().stream()
                        .allMatch(had -> had.getValue().equals(offered.getOrDefault(had.getKey(), had.getValue())));
    }

    /** Empty if the code no longer loads, as after a change of the JVM. A node checks the version at its start. */
    private static SortedMap<String, List<String>> versionsOf(NodeCode started) {
        try {
            return catalogOf(started).abilities().machines();
        } catch (ConfigRefused noLongerLoads) {
            return new TreeMap<>();
        }
    }

    /** Epoch 0 names no versions, but a group runs one of those with which a node has started. */
    private void requireVersionOf(NodeCode started, List<String> groups) {
        SortedMap<String, List<String>> before = versionsOf(started);
        for (String group : groups) {
            List<String> had = before.getOrDefault(group, List.of());
            List<String> has = catalog.abilities().machines().getOrDefault(group, List.of());
            if (!had.isEmpty() && Collections.disjoint(had, has)) {
                throw new ConfigRefused(
                        ErrorCode.WRONG_VERSION,
                        "the group '" + group + "' has been hosted in the versions " + had
                                + ", and the new machines have only " + has,
                        "--machine for the old version and then for the new one, until `concordat upgrade` has run");
            }
        }
    }

    /**
     * Stores the machines in a node's directory. If that lies in the directory of its cluster, the commands of clients
     * look there, so it gets them too.
     */
    public void storeInNode(Path home) {
        MachineFolder shared = ofCluster(home);
        new MachineFolder(home).store(jars, code.machines());
        if (shared != null && Files.isWritable(home.resolve(".."))) {
            shared.store(jars, code.machines());
        }
    }

    /** Stores the machines in the directory of a cluster and in each node there, or in the directory of one node. */
    public void storeInAll(Path directory) {
        new NodeHomes(directory).all().values().forEach(this::storeInNode);
        new MachineFolder(directory).store(jars, code.machines());
    }
}
