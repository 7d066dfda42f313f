package io.concordat.node.internal.directory;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.files.ClientFile;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.files.EpochsFile;
import io.concordat.files.FileErrors;
import io.concordat.files.NodeFile;
import io.concordat.node.RestoredCluster;
import io.concordat.platform.internal.Owner;
import io.concordat.platform.internal.PortableFiles;
import io.concordat.storage.internal.files.DataFiles;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.files.Volume;
import io.concordat.storage.internal.history.EntryFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Replaces data, keys and {@code cluster.toml} of a node by those of a recovered cluster, and keeps the old ones. The
 * name of the directory with the new files records the step, so that a later call continues after a crash. Files move
 * one by one, because {@code data} and its folders may be volumes.
 *
 * <p>A node cannot start between {@link #commit} and the end of {@link #finish}. So every change of a file in that time
 * first passes a {@link DryRun}.
 */
public final class HomeSwap implements Closeable {
    private static final String WRITING = "recovered.part";
    private static final String WHOLE = "recovered.whole";
    private static final String MOVING = "recovered.moving";
    private static final String SCRATCH = "recovered.scratch";

    /** The old cluster's id, the floor, and the index of each group. */
    private static final String RECORD = "RECOVERED";

    private static final String TITLE = "concordat-recovered 1";
    private static final String LOCK = "LOCK";

    /** These are kept as copies. {@code cluster.toml} may be a link to that of the whole cluster, which is replaced. */
    private static final List<String> SETTINGS = List.of(NodeFile.NAME, ClusterFile.NAME);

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
        return emptied(WRITING);
    }

    /** As {@link #begin}, for the stores on which the log is executed. */
    public Path scratch() throws IOException {
        return emptied(SCRATCH);
    }

    private Path emptied(String name) throws IOException {
        DurableFiles.deleteTree(home.resolve(name));
        return home.resolve(name);
    }

    /** Removes new files that were not committed, or the folders that they have left. The data must be locked. */
    @Override
    public void close() throws IOException {
        DurableFiles.deleteTree(home.resolve(WRITING));
        DurableFiles.deleteTree(home.resolve(SCRATCH));
    }

    /**
     * From here on the recovery can only be finished.
     *
     * @param reserve the free bytes without which the node refuses writes
     */
    public void commit(Bytes oldCluster, RestoredCluster result, long reserve) throws IOException {
        Path fresh = home.resolve(WRITING);
        // A seal lists no files behind links, and the folders that these move into may be links.
        PortableFiles.delete(fresh.resolve(NodeFile.DATA).resolve("SEAL"));
        StringBuilder text = new StringBuilder(TITLE + "\n" + oldCluster.toHex() + "\n" + result.floor() + "\n");
        result.indexes().forEach((group, index) -> text.append(index + " " + group + "\n"));
        DurableFiles.write(fresh.resolve(RECORD), text.toString());
        owner.giveTree(fresh);
        DurableFiles.syncTree(fresh);
        try {
            check(fresh, oldCluster.toHex(), reserve);
        } catch (IOException e) {
            throw StorageException.failed(cause(e) + "; nothing was changed", e);
        }
        rename(WRITING, WHOLE);
    }

    private void check(Path fresh, String oldId, long reserve) throws IOException {
        DryRun run = new DryRun();
        Path kept = kept(oldId);
        if (!fresh.endsWith(MOVING)) {
            if (Files.exists(home.resolve(ClusterFile.NAME))) {
                for (String name : SETTINGS) {
                    run.write(kept.resolve(name), Files.size(home.resolve(name)));
                }
            }
            check(run, oldFiles(fresh), home, kept);
            new StoresSwap(home, kept, owner).check(run);
        }
        check(run, newFiles(fresh), fresh, home);
        Path shared = clusterDirectory(home, oldId);
        if (shared != null) {
            for (String name : List.of(EpochsFile.NAME, ClusterFile.NAME)) {
                run.write(shared.resolve(name), fresh.resolve(name).toFile().length());
            }
        }
        run.keepFree(home.resolve(NodeFile.DATA), reserve);
        run.requireSpace(adviceOnSpace(kept));
    }

    private static void check(DryRun run, List<Path> entries, Path from, Path to) throws IOException {
        for (Path entry : entries) {
            if (isMoved(entry)) {
                run.move(entry, to.resolve(from.relativize(entry)));
            }
        }
    }

    private String adviceOnSpace(Path kept) {
        String histories = Stream.of(home, kept)
                .map(member -> member.resolve(NodeFile.DATA).resolve(EntryFile.FOLDER))
                .filter(Files::isDirectory)
                .map(Path::toString)
                .collect(Collectors.joining(" and "));
        return "The old files of all volumes move into " + kept + ". Free that space or enlarge the volume."
                + (histories.isEmpty()
                        ? ""
                        : " Or move the files in " + histories + " to another disk: a recovery needs no history.");
    }

    /** Takes the remaining steps. It checks them again, because an older release may have committed. */
    public RestoredCluster finish(Consumer<String> warnings) throws IOException {
        Path fresh = home.resolve(Files.exists(home.resolve(WHOLE)) ? WHOLE : MOVING);
        List<String> record = record(fresh.resolve(RECORD));
        try {
            check(fresh, record.get(1), 0);
            ClusterFile cluster = swap(record.get(1));
            new StoresSwap(home, kept(record.get(1)), owner).report(warnings);
            return result(cluster, record);
        } catch (IOException e) {
            throw StorageException.failed(
                    Advice.with(
                            "the recovery of " + home + " is not finished, but nothing is lost: " + cause(e),
                            "When the cause is corrected, `concordat recover " + home + "` finishes it."),
                    e);
        }
    }

    private static String cause(IOException e) {
        return FileErrors.describe(e) + FileErrors.ownership(e);
    }

    private ClusterFile swap(String oldId) throws IOException {
        if (Files.exists(home.resolve(WHOLE))) {
            keepOld(kept(oldId));
            rename(WHOLE, MOVING);
        }
        Path fresh = home.resolve(MOVING);
        move(newFiles(fresh), fresh, home);
        ClusterFile cluster = ClusterFile.read(home.resolve(ClusterFile.NAME));
        Path shared = clusterDirectory(home, oldId);
        if (shared != null) {
            beforeStep.run();
            EpochsFile.write(shared, EpochsFile.read(home, cluster));
            DurableFiles.replace(shared.resolve(ClusterFile.NAME), cluster.write());
        }
        rename(MOVING, WRITING);
        return cluster;
    }

    private Path kept(String oldId) {
        return home.resolve("before-recovery-" + oldId.substring(0, 8));
    }

    private static List<String> record(Path file) throws IOException {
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
        if (Files.exists(home.resolve(ClusterFile.NAME))) {
            for (String name : SETTINGS) {
                DurableFiles.copy(home.resolve(name), kept.resolve(name));
            }
            // cluster.toml leaves first and comes last: no release starts without it.
            beforeStep.run();
            PortableFiles.delete(home.resolve(ClusterFile.NAME));
            DurableFiles.sync(home);
        }
        move(oldFiles(home.resolve(WHOLE)), home, kept);
        Bytes newCluster =
                ClusterFile.read(home.resolve(WHOLE).resolve(ClusterFile.NAME)).id();
        new StoresSwap(home, kept, owner).run(newCluster, beforeStep);
    }

    /** What must make way for the files in {@code fresh}, other than {@code cluster.toml}. */
    private List<Path> oldFiles(Path fresh) throws IOException {
        List<Path> old = new ArrayList<>();
        for (Path entry : Volume.list(home)) {
            String name = String.valueOf(entry.getFileName());
            boolean identity = name.equals(ClientFile.ADMIN) || name.equals(ClientFile.NAME);
            if (identity
                    ? Files.exists(fresh.resolve(name))
                    : name.matches("data|epochs|origin|node(-\\p{XDigit}{16})?\\.key")) {
                old.add(entry);
            }
        }
        old.addAll(DataFiles.below(home.resolve(NodeFile.DATA)));
        return old;
    }

    private static List<Path> newFiles(Path fresh) throws IOException {
        List<Path> all = new ArrayList<>(Volume.walk(fresh));
        all.removeAll(List.of(fresh, fresh.resolve(RECORD), fresh.resolve(ClusterFile.NAME)));
        all.add(fresh.resolve(ClusterFile.NAME));
        return all;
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

    private void move(List<Path> entries, Path from, Path to) throws IOException {
        for (Path entry : entries) {
            Path target = to.resolve(from.relativize(entry));
            if (Files.isDirectory(entry)) {
                createDirectory(target);
            } else if (isMoved(entry)) {
                beforeStep.run();
                DurableFiles.move(entry, target);
            }
        }
    }

    /** Folders and locks stay. */
    private static boolean isMoved(Path entry) {
        return Files.isRegularFile(entry) && !entry.endsWith(LOCK);
    }
}
