package io.concordat.node.internal.directory;

import io.concordat.bytes.Bytes;
import io.concordat.engine.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.EpochsFile;
import io.concordat.files.NodeFile;
import io.concordat.node.RestoredCluster;
import io.concordat.runtime.internal.Owner;
import io.concordat.runtime.internal.PortableFiles;
import io.concordat.storage.DurableFiles;
import io.concordat.storage.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Replaces data, keys and {@code cluster.toml} of a node by those of a recovered cluster, and keeps the old ones. The
 * name of the directory with the new files records the step, so that a later call continues after a crash. Files move
 * one by one, because {@code data} and its folders may be volumes.
 */
public final class HomeSwap {
    private static final String WRITING = "recovered.part";
    private static final String WHOLE = "recovered.whole";
    private static final String MOVING = "recovered.moving";

    /** The old cluster's id, the floor, and the index of each group. */
    private static final String RECORD = "RECOVERED";

    private static final String TITLE = "concordat-recovered 1";
    private static final String LOCK = "LOCK";

    private final Path home;
    private final Runnable beforeStep;
    private final Owner owner;

    /** {@code beforeStep} runs before each change of a name. */
    public HomeSwap(Path home, Runnable beforeStep) {
        this.home = home;
        this.beforeStep = beforeStep;
        // Root may own the configuration or the top of a volume, but the node itself has created its log.
        Path data = home.resolve(NodeFile.DATA);
        this.owner = Owner.of(data.resolve("log"), data, home);
    }

    public static boolean interrupted(Path home) {
        return Files.exists(home.resolve(WHOLE)) || Files.exists(home.resolve(MOVING));
    }

    /** Throws {@link ConfigRefused} while {@code home} holds parts of two clusters. */
    public static void requireFinished(Path home) {
        if (interrupted(home)) {
            throw new ConfigRefused(
                    ErrorCode.STORAGE_FAILED,
                    "the recovery of " + home + " was interrupted; nothing is lost",
                    "`concordat recover " + home + "` once more, which finishes it");
        }
    }

    /** The directory of the whole cluster, if {@code home} is in one of the cluster {@code id}. */
    public static @Nullable Path clusterDirectory(Path home, String id) {
        Path parent = home.toAbsolutePath().normalize().getParent();
        try {
            boolean same = parent != null
                    && ClusterFile.read(parent.resolve(ClusterFile.NAME))
                            .id()
                            .toHex()
                            .equals(id);
            return same ? parent : null;
        } catch (ConfigRefused e) {
            return null;
        }
    }

    /** Where the new files are written. What an earlier attempt has left there is removed. */
    public Path begin() throws IOException {
        DurableFiles.deleteTree(home.resolve(WRITING));
        return home.resolve(WRITING);
    }

    /** From here on the recovery can only be finished. */
    public void commit(Bytes oldCluster, RestoredCluster result) throws IOException {
        Path fresh = home.resolve(WRITING);
        // A seal lists no files behind links, and the folders that these move into may be links.
        PortableFiles.delete(fresh.resolve(NodeFile.DATA).resolve("SEAL"));
        StringBuilder text = new StringBuilder(TITLE + "\n" + oldCluster.toHex() + "\n" + result.floor() + "\n");
        result.indexes().forEach((group, index) -> text.append(index + " " + group + "\n"));
        DurableFiles.write(fresh.resolve(RECORD), text.toString());
        owner.giveTree(fresh);
        DurableFiles.syncTree(fresh);
        rename(WRITING, WHOLE);
    }

    public RestoredCluster finish() throws IOException {
        Path fresh = home.resolve(MOVING);
        List<String> record = record();
        String oldId = record.get(1);
        Path kept = home.resolve("before-recovery-" + oldId.substring(0, 8));
        if (Files.exists(home.resolve(WHOLE))) {
            keepOld(kept);
            rename(WHOLE, MOVING);
        }
        // cluster.toml leaves first and comes last: no release starts without it.
        for (Path entry : Volume.list(fresh)) {
            if (!entry.endsWith(ClusterFile.NAME) && !entry.endsWith(RECORD)) {
                move(entry, home);
            }
        }
        move(fresh.resolve(ClusterFile.NAME), home);
        ClusterFile cluster = ClusterFile.read(home.resolve(ClusterFile.NAME));
        Path shared = clusterDirectory(home, oldId);
        if (shared != null) {
            beforeStep.run();
            EpochsFile.write(shared, EpochsFile.read(home, cluster));
            DurableFiles.replace(shared.resolve(ClusterFile.NAME), cluster.write());
        }
        rename(MOVING, WRITING);
        DurableFiles.deleteTree(home.resolve(WRITING));
        return result(cluster, record);
    }

    private List<String> record() throws IOException {
        Path file =
                home.resolve(Files.exists(home.resolve(WHOLE)) ? WHOLE : MOVING).resolve(RECORD);
        String text = DurableFiles.read(file);
        if (text == null || !text.startsWith(TITLE + "\n")) {
            throw new StorageException(ErrorCode.STORAGE_FAILED, file + " is damaged or of a later release");
        }
        return text.lines().toList();
    }

    private static RestoredCluster result(ClusterFile cluster, List<String> record) {
        SortedMap<String, Long> indexes = new TreeMap<>();
        for (String line : record.subList(3, record.size())) {
            int blank = line.indexOf(' ');
            indexes.put(line.substring(blank + 1), Long.parseLong(line.substring(0, blank)));
        }
        List<Integer> nodes =
                cluster.nodes().stream().map(ClusterFile.NodeEntry::node).toList();
        return new RestoredCluster(
                cluster.id().toHex(), cluster.protocol(), nodes, Long.parseLong(record.get(2)), indexes);
    }

    /** The result is a whole directory of the old member. */
    private void keepOld(Path kept) throws IOException {
        createDirectory(kept);
        DurableFiles.replace(kept.resolve(NodeFile.NAME), Files.readString(home.resolve(NodeFile.NAME)));
        move(home.resolve(ClusterFile.NAME), kept);
        for (String identity : List.of(ClientFile.ADMIN, ClientFile.NAME)) {
            if (Files.exists(home.resolve(WHOLE).resolve(identity))) {
                move(home.resolve(identity), kept);
            }
        }
        for (Path entry : Volume.list(home)) {
            if (String.valueOf(entry.getFileName()).matches("data|epochs|origin|node(-\\p{XDigit}{16})?\\.key")) {
                move(entry, kept);
            }
        }
    }

    private void createDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            DurableFiles.createDirectories(directory);
            owner.give(directory);
        }
    }

    private void rename(String from, String to) throws IOException {
        beforeStep.run();
        PortableFiles.rename(home.resolve(from), home.resolve(to));
        DurableFiles.sync(home);
    }

    /** Moves the files of {@code entry} into {@code directory}. Folders and locks stay. */
    private void move(Path entry, Path directory) throws IOException {
        Path target = directory.resolve(String.valueOf(entry.getFileName()));
        if (Files.isDirectory(entry)) {
            createDirectory(target);
            for (Path inner : Volume.list(entry)) {
                move(inner, target);
            }
        } else if (Files.exists(entry) && !entry.endsWith(LOCK)) {
            beforeStep.run();
            DurableFiles.move(entry, target);
        }
    }
}
