package io.concordat.node.internal.directory;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.internal.Advice;
import io.concordat.files.NodeFile;
import io.concordat.platform.internal.Owner;
import io.concordat.platform.internal.PortableFiles;
import io.concordat.storage.internal.files.DataFiles;
import io.concordat.storage.internal.files.DurableFiles;
import io.concordat.storage.internal.files.Volume;
import io.concordat.storage.internal.store.StoppedStores;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The part of a {@link HomeSwap} that empties {@code data/stores}, and gives the old stores to the kept directory. They
 * never leave their volume, because a copy would repeat each table for each of its hard links. Every step can be
 * repeated after a crash.
 *
 * <ul>
 *   <li>In a directory, they gather in one folder, which becomes the kept {@code data/stores}. If that is on another
 *       volume, it is a link to the folder.
 *   <li>Behind a link, they stay, because this member may be a copy whose link leads to the stores of the original. The
 *       kept directory gets that link, and the member gets one to a new folder on the same volume.
 * </ul>
 */
final class StoresSwap {
    /** Begins the names of those folders, and of no group. */
    private static final String FOLDER = "+";

    private final Path stores;
    private final Path kept;
    private final Path gathered;
    private final Owner owner;

    StoresSwap(Path home, Path keptHome, Owner owner) {
        this.stores = home.resolve(NodeFile.DATA).resolve(DataFiles.STORES);
        this.kept = keptHome.resolve(NodeFile.DATA).resolve(DataFiles.STORES);
        this.gathered = stores.resolve(FOLDER + keptHome.getFileName());
        this.owner = owner;
    }

    private List<Path> old() throws IOException {
        return Files.isDirectory(stores)
                ? Stream.concat(Volume.list(stores).stream(), StoppedStores.in(stores).stream())
                        .distinct()
                        .filter(entry -> !isFolder(entry))
                        .toList()
                : List.of();
    }

    private static boolean isFolder(Path entry) {
        return String.valueOf(entry.getFileName()).startsWith(FOLDER);
    }

    /** Never inside the folder of an earlier recovery, which the operator will delete. */
    private Path behindLink(String name) throws IOException {
        Path target = stores.toRealPath();
        return isFolder(target) ? target.resolveSibling(FOLDER + name) : target.resolve(FOLDER + name);
    }

    void check(DryRun run) throws IOException {
        List<Path> old = old();
        if (old.isEmpty()) {
            return;
        }
        if (!Volume.holdsNoFile(kept)) {
            run.write(kept, 0);
        }
        if (Files.isSymbolicLink(stores)) {
            run.write(behindLink("cluster"), 0);
        } else {
            for (Path store : old) {
                run.rename(store, gathered.resolve(store.getFileName()));
            }
        }
    }

    /** The kept {@code data} must exist. */
    void run(Bytes newCluster, Runnable beforeStep) throws IOException {
        if (!Files.isSymbolicLink(stores)) {
            gather(beforeStep);
        } else if (!old().isEmpty()) {
            Path fresh = behindLink("cluster-" + newCluster.toHex().substring(0, 8));
            if (!isKept(stores)) {
                beforeStep.run();
                link(kept, stores.toRealPath());
            }
            create(fresh);
            beforeStep.run();
            link(stores, fresh);
        }
    }

    private void gather(Runnable beforeStep) throws IOException {
        for (Path store : old()) {
            create(gathered);
            beforeStep.run();
            Path target = gathered.resolve(store.getFileName());
            if (Files.isSymbolicLink(store) && Files.exists(store)) {
                // A relative link would lead nowhere from its new place.
                link(target, store.toRealPath());
                PortableFiles.delete(store);
                DurableFiles.sync(stores);
            } else {
                renameStore(store, target);
            }
        }
        if (Files.exists(gathered) && !isKept(gathered)) {
            beforeStep.run();
            try {
                rename(gathered, kept);
            } catch (AtomicMoveNotSupportedException otherVolume) {
                linkIfPossible();
            }
        }
    }

    /** Both are on one mount. A dry run cannot tell in which layer of an overlay a directory lies. */
    private static void renameStore(Path store, Path target) throws IOException {
        try {
            rename(store, target);
        } catch (AtomicMoveNotSupportedException e) {
            throw StorageException.failed(
                    Advice.with(
                            "the file system cannot rename " + store + ", as happens in a lower layer of an overlay",
                            "Copy the node's whole directory with `cp -a` to an ordinary volume, and continue with"
                                    + " that copy."),
                    e);
        }
    }

    private boolean isKept(Path folder) throws IOException {
        return Files.exists(kept) && Files.isSameFile(kept, folder);
    }

    private void linkIfPossible() {
        try {
            link(kept, gathered.toRealPath());
        } catch (IOException | UnsupportedOperationException noLinks) {
            // The operator is told where the stores are, and can name them with --stores.
        }
    }

    private void create(Path folder) throws IOException {
        DurableFiles.createDirectories(folder);
        owner.give(folder);
    }

    private void link(Path name, Path target) throws IOException {
        Path partial = name.resolveSibling("." + name.getFileName());
        PortableFiles.deleteIfExists(partial);
        owner.give(Files.createSymbolicLink(partial, target));
        rename(partial, name);
    }

    private static void rename(Path from, Path to) throws IOException {
        // The undoing of an earlier recovery may have left empty folders.
        if (!Files.isSymbolicLink(to) && Volume.holdsNoFile(to)) {
            DurableFiles.deleteTree(to);
        }
        PortableFiles.rename(from, to);
        DurableFiles.sync(to.resolveSibling(""));
        DurableFiles.sync(from.resolveSibling(""));
    }

    /** Tells the operator about old stores that are not with the other old files. */
    void report(Consumer<String> warnings) throws IOException {
        if (Files.exists(gathered)) {
            warnings.accept("The old stores stay on their volume, in " + gathered
                    + ". Keep that folder as long as the other old files.");
        } else if (Files.isSymbolicLink(kept) && Files.isSymbolicLink(stores)) {
            warnings.accept(
                    "The old stores stay in " + Files.readSymbolicLink(kept) + ". The link " + stores + " now leads to "
                            + Files.readSymbolicLink(stores) + ", so keep that folder when you delete them.");
        }
        try (Stream<Path> old = Files.isDirectory(kept) ? Files.list(kept) : Stream.empty()) {
            for (Path link : old.filter(Files::isSymbolicLink).sorted().toList()) {
                warnings.accept(stores.resolve(link.getFileName()) + " was a link to " + Files.readSymbolicLink(link)
                        + ", where the old store stays. To put the new store on that volume too, link to an empty"
                        + " directory there before you start the member.");
            }
        }
    }
}
