package io.concordat.node.internal.directory;

import io.concordat.change.Configuration;
import io.concordat.engine.internal.snapshot.StoreTraces;
import io.concordat.files.ClusterFile;
import io.concordat.files.ClusterFile.GroupEntry;
import io.concordat.files.ConfigRefused;
import io.concordat.files.EpochsFile;
import io.concordat.files.NodeFile;
import io.concordat.storage.DataDirectory;
import io.concordat.storage.internal.files.DataFiles;
import io.concordat.storage.internal.files.StoredFile;
import io.concordat.storage.internal.files.Volume;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the files that an operator may give up in the directory of a member. Each method first checks that they are
 * not what the member needs, and throws {@link ConfigRefused} otherwise. None changes a file.
 */
public final class Leftovers {
    private final Path home;
    private final Path data;

    /** Throws {@link ConfigRefused} unless {@code home} has a {@code data/}. */
    public Leftovers(Path home) {
        this.home = home;
        this.data = home.resolve(NodeFile.DATA);
        if (!Files.isDirectory(data)) {
            throw ConfigRefused.usage(home + " has no " + NodeFile.DATA + "/", "the directory of a member");
        }
    }

    /** Keeps the member from starting. Throws if it runs. */
    public AutoCloseable lock() throws IOException {
        return DataDirectory.reserve(data);
    }

    /** The lists of the checkpoints that are kept for another log, and the stores of groups that this log lacks. */
    public List<Path> ofOtherLog() throws IOException {
        requireLog();
        // The stores go first, so that an interrupted deletion leaves the warning.
        List<Path> found =
                new ArrayList<>(Files.exists(home.resolve(NodeFile.NAME)) ? storesWithoutGroup() : List.of());
        found.addAll(listsOfOtherLog());
        return found;
    }

    /** Whether the member has found the traces of another log, and may be waiting for a confirmation of its own. */
    public boolean listsOtherLog() throws IOException {
        return !listsOfOtherLog().isEmpty();
    }

    private List<Path> listsOfOtherLog() throws IOException {
        return inData(name -> name.matches("snapshots/\\d+/" + StoreTraces.KEPT));
    }

    private List<Path> storesWithoutGroup() throws IOException {
        ClusterFile file = ClusterFile.read(home.resolve(ClusterFile.NAME));
        EpochFiles epochs = EpochFiles.read(home, file);
        if (epochs.isAheadOfData()) {
            throw ConfigRefused.usage(
                    "the file epochs in " + home
                            + " is ahead of data/, which may be an older copy; nothing was changed",
                    "the real data/, and `concordat discard epochs` if the copies have changed the cluster");
        }
        Configuration newest = EpochsFile.read(data, epochs.first()).configuration();
        Path stores = data.resolve(DataFiles.STORES);
        Map<String, String> groups = (newest == null ? file : file.at(newest))
                .groups().stream()
                        .collect(Collectors.toMap(group -> Integer.toUnsignedString(group.id()), GroupEntry::name));
        Pattern ofThisMember = Pattern.compile(file.id().toHex() + "-(\\d+)-"
                + Integer.toUnsignedString(NodeFile.read(home).node()) + "-");
        List<Path> found = new ArrayList<>();
        for (Path store : entries(stores)) {
            List<Path> checkpoints = entries(store.resolve("checkpoints"));
            Matcher owner = ofThisMember.matcher(checkpoints.isEmpty() ? "" : nameOf(checkpoints.get(0)));
            if (owner.lookingAt() && !groups.containsValue(nameOf(store))) {
                // A program that owns its stores names them freely, so this may be the only one of a present group.
                String present = groups.get(owner.group(1));
                if (present == null || Files.exists(stores.resolve(present))) {
                    found.add(store);
                }
            }
        }
        return found;
    }

    /** The file beside {@code cluster.toml}, unless {@code data/} has the same. */
    public List<Path> epochs() throws IOException {
        requireLog();
        Path outer = home.resolve(EpochsFile.NAME);
        Path own = data.resolve(EpochsFile.NAME);
        boolean differs = Files.exists(outer) && (Files.notExists(own) || Files.mismatch(outer, own) >= 0);
        return differs ? List.of(outer) : List.of();
    }

    /** The states that repairs have set aside. The member frees their chunks after its next start. */
    public List<Path> differingStates() throws IOException {
        return inData(name -> name.matches("snapshots/\\d+/aside-manifest-.+"));
    }

    public List<Path> history() throws IOException {
        return inData(name -> StoredFile.named(name).equals(Optional.of(StoredFile.HISTORY)));
    }

    /** An {@code IDENTITY} that says that the node has never run, beside a log that shows otherwise. */
    public List<Path> outdatedIdentity() throws IOException {
        requireLog();
        boolean fresh = DataDirectory.isFresh(
                data,
                ClusterFile.read(home.resolve(ClusterFile.NAME)).id(),
                NodeFile.read(home).node());
        return fresh ? List.of(data.resolve("IDENTITY")) : List.of();
    }

    private void requireLog() throws IOException {
        if (entries(data.resolve("slots")).isEmpty()) {
            throw ConfigRefused.usage(
                    data + " has no log; nothing was changed",
                    "the directory of a member that has run, with its volumes mounted");
        }
    }

    private List<Path> inData(Predicate<String> names) throws IOException {
        return DataFiles.names(data).stream().filter(names).map(data::resolve).toList();
    }

    private static List<Path> entries(Path directory) throws IOException {
        return Files.isDirectory(directory) ? Volume.list(directory) : List.of();
    }

    private static String nameOf(Path file) {
        return String.valueOf(file.getFileName());
    }
}
