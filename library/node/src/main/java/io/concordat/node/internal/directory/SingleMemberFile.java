package io.concordat.node.internal.directory;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.files.ClusterFile.GroupEntry;
import io.concordat.files.NodeFile;
import io.concordat.node.internal.legacy.formats.FirstMemberFile;
import io.concordat.platform.internal.PartialFile;
import io.concordat.platform.internal.PortableFiles;
import io.concordat.storage.DataDirectory;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * {@code member.key} in the directory of an embedded group of one, readable by its owner alone; beside it {@code
 * data}. The file comes first and says "new" until the data directory is made: what a start that was killed in
 * between left behind has promised nothing and is made again. Once it says "made", a missing data directory is a lost
 * one.
 */
public final class SingleMemberFile {
    public static final int MEMBER = 1;
    private static final String NAME = "member.key";

    /** The head of the file. The engine revision with which the group began follows it. */
    public static final String FORMAT = "concordat-member ";

    private static final int FIRST_GROUP_LINE = 6;

    private SingleMemberFile() {}

    public static LocalCluster openOrCreate(Path home, List<String> groups) throws IOException, StartRefused {
        Path file = home.resolve(NAME);
        if (!Files.isDirectory(home)) {
            Files.createDirectories(home);
        }
        if (Files.exists(home.resolve(NodeFile.NAME))) {
            throw new StartRefused(
                    ErrorCode.WRONG_CONFIGURATION,
                    home + " contains " + NodeFile.NAME
                            + ", so it belongs to a node with ports; nothing was touched. Start it with"
                            + " openPorts(), or without raft(…)");
        }
        if (!Files.exists(file)) {
            mustBeEmpty(home);
            write(file, LocalCluster.create(1, LocalCluster.numbered(groups)), false);
        }
        List<String> lines = Files.readAllLines(file, StandardCharsets.UTF_8);
        LocalCluster cluster = parse(file, lines);
        List<String> made = cluster.groups().stream().map(GroupEntry::name).toList();
        if (!made.equals(groups)) {
            throw new StartRefused(
                    ErrorCode.WRONG_CONFIGURATION,
                    home + " was made for the groups " + made + ", but the program hosts " + groups);
        }
        if (lines.get(1).equals("new")) {
            Volume.clear(home.resolve("data"));
            DataDirectory.create(home.resolve("data"), cluster.id(), MEMBER);
            write(file, cluster, true);
            return parse(file, Files.readAllLines(file, StandardCharsets.UTF_8));
        }
        NodeDirectory.requireData(home, "");
        return cluster;
    }

    /** Null unless {@code home} is that of a group of one without ports. Writes nothing. */
    public static @Nullable LocalCluster read(Path home) throws IOException {
        Path file = home.resolve(NAME);
        if (!Files.exists(file) || Files.exists(home.resolve(NodeFile.NAME))) {
            return null;
        }
        try {
            return parse(file, Files.readAllLines(file, StandardCharsets.UTF_8));
        } catch (StartRefused e) {
            throw new StorageException(e.code(), String.valueOf(e.getMessage()), e);
        }
    }

    /** From now on the directory is one of this release. */
    public static void converted(Path home, LocalCluster cluster) throws IOException {
        write(home.resolve(NAME), cluster, true);
    }

    /** For a directory whose keys have moved to the files of a node. */
    public static void delete(Path home) throws IOException {
        if (Files.exists(home.resolve(NAME))) {
            PortableFiles.delete(home.resolve(NAME));
            DurableFiles.sync(home);
        }
    }

    private static void mustBeEmpty(Path home) throws IOException, StartRefused {
        List<String> names = new ArrayList<>();
        for (Path entry : Volume.list(home)) {
            String name = String.valueOf(entry.getFileName());
            // Up to release 0.4, an interrupted write left the ending .tmp.
            boolean partial = name.equals(NAME + PartialFile.ENDING) || name.equals(NAME + ".tmp");
            if (!partial && !(name.equals("data") && Volume.holdsNoFile(entry))) {
                names.add(name);
            }
        }
        if (!names.isEmpty()) {
            throw new StartRefused(
                    ErrorCode.STORAGE_FAILED,
                    home + " contains " + names + " but no " + NAME + "; nothing was touched");
        }
    }

    private static LocalCluster parse(Path file, List<String> stored) throws StartRefused {
        try {
            List<String> lines = FirstMemberFile.presentLines(stored);
            if (lines.size() <= FIRST_GROUP_LINE
                    || !lines.get(0).matches(FORMAT + "[1-9][0-9]{0,3}")
                    || !(lines.get(1).equals("new") || lines.get(1).equals("made"))) {
                throw new IllegalArgumentException("its first line is not " + FORMAT + Revisions.NEWEST);
            }
            int revision = Integer.parseInt(lines.get(0).substring(FORMAT.length()));
            if (revision > Revisions.NEWEST) {
                throw new StartRefused(
                        ErrorCode.WRONG_VERSION,
                        file + " was written by a later release, with engine revision " + revision
                                + "; nothing was touched");
            }
            return new LocalCluster(
                    hex(lines.get(2), 16),
                    List.of(hex(lines.get(3), 32)),
                    hex(lines.get(4), 32),
                    hex(lines.get(5), 32),
                    LocalCluster.numbered(lines.subList(FIRST_GROUP_LINE, lines.size())),
                    FirstMemberFile.genesisEpoch(stored),
                    revision);
        } catch (IllegalArgumentException e) {
            throw new StartRefused(ErrorCode.STORAGE_FAILED, file + " is damaged: " + e.getMessage(), e);
        }
    }

    private static Bytes hex(String text, int length) {
        if (text.length() != 2 * length) {
            throw new IllegalArgumentException("a field is cut short");
        }
        return Bytes.fromHex(text);
    }

    private static void write(Path file, LocalCluster cluster, boolean made) throws IOException {
        List<String> lines = new ArrayList<>(List.of(
                FORMAT + cluster.revision(),
                made ? "made" : "new",
                cluster.id().toHex(),
                cluster.memberSeeds().get(0).toHex(),
                cluster.clientSeed().toHex(),
                cluster.adminSeed().toHex()));
        cluster.groups().forEach(group -> lines.add(group.name()));
        DurableFiles.replaceSecret(file, String.join("\n", lines) + "\n");
    }
}
