package io.concordat.node.internal.directory;

import io.concordat.api.DurableStore;
import io.concordat.api.StateMachine;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.engine.internal.snapshot.StoreCheckpoints;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import io.concordat.machine.internal.MachineOfType;
import io.concordat.machine.internal.MachineOnDisk;
import io.concordat.machine.internal.MachineVersions;
import io.concordat.storage.internal.files.Volume;
import io.concordat.storage.internal.store.StoppedStores;
import io.concordat.text.internal.Logs;
import java.io.IOError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Checks an {@code IDENTITY} that says that its member has never run. Such a file may lie beneath the mount point of
 * the real {@code data/}. The member would vote as if it had promised nothing, and begin its stores anew.
 */
record FirstStart(Path data, Bytes cluster, int node) {
    /** Call it before the log is formatted, so that each further start is refused too. */
    void requireUnusedStores(Map<String, Supplier<StateMachine>> hosted) throws IOException {
        requireUnused(new StoppedStores(data, null).listAll().keySet());
        Set<Path> directories = new TreeSet<>();
        // Only the missing log tells which groups exist, and which of their versions have run.
        for (Supplier<StateMachine> versions : hosted.values()) {
            for (Supplier<StateMachine> version : MachineVersions.of(versions)) {
                StateMachine machine = version.get();
                if (machine instanceof MachineOnDisk onDisk) {
                    Path shared = onDisk.sharedDirectory();
                    if (shared != null && Files.isDirectory(shared) && directories.add(shared)) {
                        requireUnused(new StoppedStores(data, shared).listAll().keySet());
                    }
                } else if (!MachineOfType.isType(version)) {
                    requireUnused(ownCheckpoints(machine));
                }
            }
        }
    }

    /** A version may be unable to open its store before it runs. If it has to run, its group reports the failure. */
    private static List<String> ownCheckpoints(StateMachine machine) {
        try {
            DurableStore store = machine.durableStore();
            return store == null ? List.of() : List.copyOf(store.checkpoints());
        } catch (IOException | IOError | RuntimeException e) {
            Logs.of(FirstStart.class)
                    .warn(
                            "This first start has not checked that the store of {} is unused: {}",
                            machine.getClass().getName(),
                            e.toString());
            return List.of();
        }
    }

    private void requireUnused(Collection<String> checkpoints) throws IOException {
        for (String name : checkpoints) {
            if (StoreCheckpoints.showsUseBy(name, cluster, node)) {
                String otherwise = !Volume.holdsNoFile(data.resolve("log"))
                        ? "If it is mounted, an old copy has replaced its IDENTITY: move that file away, and the node"
                                + " starts with its log."
                        : "If it is lost for good, follow \"Replace a disk\" in docs/operate/disks.md.";
                throw new StorageException(
                        ErrorCode.STORAGE_FAILED,
                        Advice.with(
                                data.resolve("IDENTITY") + " says that this node has never run, but its durable store"
                                        + " has the checkpoint " + name + ". The stores were not changed",
                                "Mount the volume that holds this node's log at " + data + ". " + otherwise));
            }
        }
    }
}
