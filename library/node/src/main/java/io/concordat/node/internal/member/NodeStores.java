package io.concordat.node.internal.member;

import io.concordat.api.StateMachine;
import io.concordat.engine.internal.snapshot.StoreCheckpoints;
import io.concordat.machine.internal.MachineOnDisk;
import io.concordat.node.RocksDbStore;
import io.concordat.node.RocksDbStores;
import io.concordat.storage.DataDirectory;
import io.concordat.storage.internal.files.DataFiles;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The stores that a node owns, one for each group that is hosted with {@link io.concordat.Concordat#onDisk}. The first
 * store creates their directory. Its path is recorded nowhere, or a copy of the node would lead to the live stores.
 */
public final class NodeStores implements Closeable {
    private final Path directory;
    private final boolean temporary;
    private final RocksDbStores stores;
    private final boolean existed;

    /** The stores that this run has created, by group. */
    private final Set<String> created = ConcurrentHashMap.newKeySet();

    private NodeStores(Path directory, boolean temporary) {
        this.directory = directory;
        this.temporary = temporary;
        this.existed = !Files.notExists(directory, LinkOption.NOFOLLOW_LINKS);
        this.stores = new RocksDbStores(directory);
    }

    public static NodeStores of(DataDirectory data) {
        return in(data.path().resolve(DataFiles.STORES));
    }

    public static NodeStores in(Path directory) {
        return new NodeStores(directory, false);
    }

    /** For a node in memory. Closing deletes them. */
    public static NodeStores temporary() {
        return new NodeStores(temporaryPath(), true);
    }

    /** Creates nothing, because most nodes in memory need no store. */
    public static Path temporaryPath() {
        return Path.of(System.getProperty("java.io.tmpdir"), "concordat-stores-" + UUID.randomUUID());
    }

    /** As {@link MachineOnDisk#bind}, with the store that has the group's name. */
    Supplier<StateMachine> bind(String group, Supplier<StateMachine> machines) {
        return MachineOnDisk.bind(machines, group, () -> open(group));
    }

    private RocksDbStore open(String group) {
        boolean missing = Files.notExists(directory.resolve(group));
        RocksDbStore store = stores.of(group);
        if (missing) {
            created.add(group);
        }
        return store;
    }

    /** Call it when the node's threads have ended. */
    @Override
    public void close() throws IOException {
        try (stores) {
            removeUnused();
        } finally {
            if (temporary) {
                DurableFiles.deleteTree(directory);
            }
        }
    }

    /**
     * A start is refused if the real stores are still elsewhere, and its empty ones must not be in their way. A store
     * with only its first checkpoint holds nothing, because each start discards the working state.
     */
    private void removeUnused() throws IOException {
        for (String group : created) {
            if (Files.exists(directory.resolve(group))
                    && stores.of(group).checkpoints().stream().allMatch(StoreCheckpoints::isOrigin)) {
                stores.of(group).removed();
            }
        }
        if (!existed && !created.isEmpty()) {
            // Fails unless it is empty.
            boolean unused = directory.toFile().delete();
        }
        created.clear();
    }
}
