package io.concordat.node;

import io.concordat.bytes.Bytes;
import io.concordat.engine.disk.Disk;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.net.SecretFile;
import io.concordat.storage.DataDirectory;
import io.concordat.storage.DurableFiles;
import io.concordat.storage.RocksDisk;
import io.concordat.storage.Volume;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * {@code member.key} in the directory of an embedded group of one, readable by its owner alone; beside it {@code
 * data}. The file comes first and says "new" until the data directory is made: what a start that was killed in
 * between left behind has promised nothing and is made again. Once it says "made", a missing data directory is a lost
 * one.
 */
final class SingleMemberFile {
    static final int MEMBER = 1;
    private static final String NAME = "member.key";
    private static final String FORMAT = "concordat-member 1";

    private SingleMemberFile() {}

    static LocalCluster openOrCreate(Path home, List<String> groups) throws IOException, StartRefused {
        Path file = home.resolve(NAME);
        if (!Files.isDirectory(home)) {
            Files.createDirectories(home);
        }
        if (!Files.exists(file)) {
            mustBeEmpty(home);
            write(file, LocalCluster.create(1, groups), false);
        }
        List<String> lines = Files.readAllLines(file, StandardCharsets.UTF_8);
        LocalCluster cluster = parse(file, lines);
        if (!cluster.groups().equals(groups)) {
            throw new StartRefused(
                    ErrorCode.WRONG_CONFIGURATION,
                    home + " was made for the groups " + cluster.groups() + ", mounted are " + groups);
        }
        if (lines.get(1).equals("new")) {
            Volume.clear(home.resolve("data"));
            DataDirectory.create(home.resolve("data"), cluster.id(), MEMBER);
            write(file, cluster, true);
        }
        return cluster;
    }

    static Disk openDisk(Path home, LocalCluster cluster) throws IOException {
        DataDirectory directory = DataDirectory.open(home.resolve("data"), cluster.id(), MEMBER);
        return RocksDisk.open(directory, true, 0, disk -> cluster.format(disk, MEMBER));
    }

    private static void mustBeEmpty(Path home) throws IOException, StartRefused {
        List<String> names = new ArrayList<>();
        for (Path entry : Volume.list(home)) {
            String name = String.valueOf(entry.getFileName());
            if (!name.equals(NAME + ".tmp") && !(name.equals("data") && Volume.holdsNoFile(entry))) {
                names.add(name);
            }
        }
        if (!names.isEmpty()) {
            throw new StartRefused(
                    ErrorCode.STORAGE_FAILED, home + " holds " + names + " but no " + NAME + "; nothing was touched");
        }
    }

    private static LocalCluster parse(Path file, List<String> lines) throws StartRefused {
        try {
            if (lines.size() < 6
                    || !lines.get(0).equals(FORMAT)
                    || !(lines.get(1).equals("new") || lines.get(1).equals("made"))) {
                throw new IllegalArgumentException("its head is not " + FORMAT);
            }
            return new LocalCluster(
                    hex(lines.get(2), 16),
                    List.of(hex(lines.get(3), 32)),
                    hex(lines.get(4), 32),
                    lines.subList(5, lines.size()));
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
                FORMAT,
                made ? "made" : "new",
                cluster.id().toHex(),
                cluster.memberSeeds().get(0).toHex(),
                cluster.clientSeed().toHex()));
        lines.addAll(cluster.groups());
        Path temporary = file.resolveSibling(NAME + ".tmp");
        Files.deleteIfExists(temporary);
        SecretFile.create(temporary, String.join("\n", lines) + "\n");
        Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        DurableFiles.sync(Objects.requireNonNull(file.toAbsolutePath().getParent()));
    }
}
