package io.concordat.node.internal.jars;

import io.concordat.error.ErrorCode;
import io.concordat.files.ConfigRefused;
import io.concordat.files.FileErrors;
import io.concordat.platform.internal.Owner;
import io.concordat.platform.internal.PartialFile;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * The folder {@code machines} of a node or a cluster. It holds copies of jars, and two lists of jars and machines:
 * {@code next} is for the next start, and {@code started} is what the node has last started with. No jar is deleted,
 * because a running process may use it, and a replay of old commands needs it.
 *
 * <p>A list has a title, then the lines {@code jar NAME}, {@code --machine TEXT} and {@code --type TEXT}, and a
 * checksum. Methods throw {@link ConfigRefused} for files that cannot be read.
 */
public final class MachineFolder {
    private static final String TITLE = "concordat-machines 1";
    private static final String NEXT = "next";
    private static final String STARTED = "started";
    private static final String JAR = "jar";
    private static final long LONGEST_LIST = 4 << 20;
    private static final String REPAIR =
            "--classpath JARS and --machine GROUP=CLASS again; `concordat node` and `cluster up` then repair it";

    private final Path directory;
    private final Path folder;

    /** @param directory the directory of a node, a cluster or a client */
    public MachineFolder(Path directory) {
        this.directory = directory;
        this.folder = directory.resolve("machines");
    }

    public boolean exists() {
        return Files.exists(folder.resolve(NEXT));
    }

    /** What is stored, after a check of the jars; empty if there is nothing. */
    public NodeCode read() {
        return complete(NodeCode.NONE);
    }

    /** Adds what {@code given} lacks. The stored parts that it replaces may be damaged. */
    public NodeCode complete(NodeCode given) {
        if (given.isComplete()) {
            return given;
        }
        NodeCode all = given.orElse(list(NEXT));
        return given.classPath().isEmpty() ? checked(all) : all;
    }

    /** What the node has last started with; empty if it has not, or if the files are damaged. */
    NodeCode started() {
        try {
            return checked(list(STARTED));
        } catch (ConfigRefused damaged) {
            return NodeCode.NONE;
        }
    }

    private NodeCode checked(NodeCode stored) {
        for (Path jar : stored.classPath()) {
            try {
                if (!CheckedJar.isIntact(jar)) {
                    throw damaged("the stored jar " + jar + (Files.exists(jar) ? " has changed" : " is missing"));
                }
            } catch (IOException e) {
                throw unreadable(e);
            }
        }
        return stored;
    }

    private NodeCode list(String name) {
        Path file = folder.resolve(name);
        if (!Files.isDirectory(folder) || Files.notExists(file)) {
            return NodeCode.NONE;
        }
        String text;
        try {
            text = Files.size(file) > LONGEST_LIST ? null : DurableFiles.read(file);
        } catch (IOException e) {
            throw unreadable(e);
        }
        if (text == null || !text.startsWith(TITLE + "\n")) {
            throw damaged(file + " is damaged, was edited, or belongs to a newer release");
        }
        List<Path> jars = new ArrayList<>();
        List<NamedMachine> machines = new ArrayList<>();
        text.lines().skip(1).forEach(line -> {
            String value = line.substring(line.indexOf(' ') + 1);
            if (line.startsWith(JAR + " ")) {
                jars.add(folder.resolve(value));
            } else {
                machines.add(NamedMachine.parse(value, line.startsWith("--type ")));
            }
        });
        return new NodeCode(jars, machines);
    }

    private static ConfigRefused damaged(String message) {
        return new ConfigRefused(ErrorCode.STORAGE_FAILED, message, REPAIR);
    }

    private static ConfigRefused unreadable(IOException e) {
        return new ConfigRefused(ErrorCode.STORAGE_FAILED, "cannot read " + FileErrors.describe(e), "a readable file");
    }

    /**
     * Makes these the machines of the next start. The list is replaced last, so a crash leaves the earlier ones. Writes
     * nothing if they are stored already, so the directory may then be read-only.
     */
    void store(List<CheckedJar> jars, List<NamedMachine> machines) {
        NodeCode stored = new NodeCode(
                jars.stream().map(jar -> folder.resolve(jar.storedName())).toList(), machines);
        if (holds(stored)) {
            return;
        }
        try {
            DurableFiles.createDirectories(directory);
            Owner.createDirectories(folder);
            DurableFiles.sync(directory);
            for (CheckedJar jar : jars) {
                copy(jar);
            }
            DurableFiles.sync(folder);
            write(NEXT, stored);
        } catch (IOException e) {
            throw new ConfigRefused(
                    ErrorCode.STORAGE_FAILED,
                    "the machines cannot be stored in " + folder + ": " + FileErrors.describe(e),
                    "a writable directory with room for the jars, or a copy of the folder machines of another node");
        }
    }

    private boolean holds(NodeCode code) {
        try {
            return read().equals(code);
        } catch (ConfigRefused damaged) {
            return false;
        }
    }

    private void copy(CheckedJar jar) throws IOException {
        Path target = folder.resolve(jar.storedName());
        if (CheckedJar.isIntact(target)) {
            return;
        }
        try (PartialFile next = PartialFile.ofShared(target)) {
            next.write(
                    out -> {
                        if (!CheckedJar.copy(jar.file(), out).equals(jar.hash())) {
                            throw ConfigRefused.usage(
                                    jar.file() + " has changed while it was copied",
                                    "the same command again, when the build has ended");
                        }
                    },
                    PartialFile.Access.USUAL);
            next.publish();
        }
    }

    private void write(String name, NodeCode code) throws IOException {
        StringBuilder text = new StringBuilder(TITLE + "\n");
        code.classPath().forEach(jar -> text.append(JAR + " " + jar.getFileName() + "\n"));
        code.machines().forEach(machine -> text.append(machine.option() + " " + machine.text() + "\n"));
        // Nodes that start at the same time all write to the folder of their cluster.
        Path lock = folder.resolve("LOCK");
        try (FileChannel channel = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            Owner.inherit(lock);
            channel.lock();
            DurableFiles.write(folder.resolve(name), text.toString());
        }
    }

    /** Records that the node has started with {@code code}, which {@link #read} has returned. */
    public void markStarted(NodeCode code) {
        if (!code.isEmpty() && !code.equals(started())) {
            try {
                write(STARTED, code);
            } catch (IOException e) {
                // Only advice depends on that list, and the directory may be read-only.
                Logs.of(MachineFolder.class).debug("the list of started machines cannot be written", e);
            }
        }
    }

    /** A sentence to append to the refusal of a start with {@code code}; empty unless the machines have changed. */
    public String wayBack(NodeCode code) {
        NodeCode started = started();
        return started.isEmpty() || started.equals(code)
                ? ""
                : ". The node's machines have changed since its last start. To go back, pass " + started.options();
    }

    /** Whether the node has started with other machines than those that are stored now. */
    public boolean awaitsRestart() {
        return !started().equals(read());
    }
}
