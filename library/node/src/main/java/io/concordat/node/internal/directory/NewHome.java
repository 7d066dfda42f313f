package io.concordat.node.internal.directory;

import io.concordat.change.internal.EpochHistory;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigKey;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import io.concordat.files.EpochsFile;
import io.concordat.files.NewMember;
import io.concordat.files.NodeFile;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.storage.DataDirectory;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The one writer of a new directory for a node, or for the clients of a cluster. No node starts without {@code
 * node.toml}, and no command without {@code cluster.toml}. So these two come last, when all else is durable, and a
 * crash never leaves a directory that only looks complete.
 *
 * <p>It opens no other files than those it is given: closing {@code data/LOCK} would release the caller's lock.
 */
public final class NewHome {
    private final Path directory;
    private final ClusterFile first;
    private final List<Step> contents = new ArrayList<>();
    private final List<Step> marks = new ArrayList<>();

    /** Durable when it returns, and may be repeated. */
    private interface Step {
        void run() throws IOException;
    }

    /** Writes nothing before {@link #write}. {@code first} becomes {@code cluster.toml}. */
    public NewHome(Path directory, ClusterFile first) {
        this.directory = directory;
        this.first = first;
        contents.add(() -> DurableFiles.createDirectories(directory));
        marks.add(() -> DurableFiles.replace(directory.resolve(ClusterFile.NAME), first.write()));
    }

    /**
     * The directory of a member whose key has never run, so that its data counts as new. Throws {@link ConfigRefused}
     * if the directory is complete, or was begun with another key.
     */
    public static NewHome of(Path directory, ClusterFile first, NewMember member) throws IOException {
        ConfigKeys.check(member.own().values(), ConfigKey.Scope.NODE, NodeFile.NAME);
        Path key = directory.resolve(NodeFile.KEY_FILE);
        if (Files.exists(directory.resolve(NodeFile.NAME))
                || (hasContent(key)
                        && !Ed25519Key.read(key).seed().equals(member.key().seed()))) {
            throw ConfigRefused.usage(
                    directory + " is the directory of a node already; nothing was touched", "a new or empty directory");
        }
        NewHome home = new NewHome(directory, first);
        home.secretUnlessPresent(NodeFile.KEY_FILE, member.key().pem());
        if (member.client() != null) {
            home.secretUnlessPresent(ClientFile.NAME, member.client().write());
        }
        home.contents.add(() -> home.createData(member.node()));
        return home.nodeFile(new NodeFile(member.node(), member.own()).write());
    }

    /**
     * Writes the directory of a member that a change has added. {@code node.toml} comes last, so after a crash the call
     * can be repeated. Files that are there already must have the same keys.
     *
     * @param first epoch 0, as all members have it
     * @param history with the configuration of an epoch in which the node is a member
     * @throws ConfigRefused if the node is no member with this key, or the directory is that of another node
     */
    public static void join(Path directory, ClusterFile first, EpochHistory history, NewMember member)
            throws IOException {
        if (history.configuration() == null
                || history.roster()
                        .member(member.node())
                        .filter(found -> found.key().equals(member.key().publicKey()))
                        .isEmpty()) {
            throw ConfigRefused.usage(
                    "epoch " + history.epoch() + " has no node " + member.node() + " with this key",
                    "a member that the cluster has added");
        }
        of(directory, first, member).epochs(history).write();
    }

    /** Adds a file with a private key. */
    public NewHome secret(String name, String text) {
        contents.add(() -> DurableFiles.replaceSecret(directory.resolve(name), text));
        return this;
    }

    public NewHome epochs(EpochHistory history) {
        contents.add(() -> {
            EpochsFile.write(directory, history);
            DurableFiles.sync(directory);
        });
        return this;
    }

    /** Adds {@code node.toml}. */
    public NewHome nodeFile(String text) {
        marks.add(() -> DurableFiles.replace(directory.resolve(NodeFile.NAME), text));
        return this;
    }

    public void write() throws IOException {
        writeAll(List.of(this));
    }

    /** Completes the directories in their order, and none before all have their keys and data. */
    public static void writeAll(List<NewHome> homes) throws IOException {
        List<Step> steps = new ArrayList<>();
        homes.forEach(home -> steps.addAll(home.contents));
        homes.forEach(home -> steps.addAll(home.marks));
        for (Step step : steps) {
            step.run();
        }
    }

    /** The cluster may have enrolled the key of an earlier attempt. */
    private void secretUnlessPresent(String name, String text) throws IOException {
        if (hasContent(directory.resolve(name))) {
            contents.add(() -> DurableFiles.sync(directory.resolve(name)));
        } else {
            secret(name, text);
        }
    }

    private static boolean hasContent(Path file) throws IOException {
        return Files.exists(file) && Files.size(file) > 0;
    }

    private void createData(int node) throws IOException {
        Path data = directory.resolve(NodeFile.DATA);
        if (DataDirectory.isFresh(data, first.id(), node)) {
            DurableFiles.sync(data);
        } else {
            DataDirectory.create(data, first.id(), node);
        }
    }
}
