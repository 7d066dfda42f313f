package io.concordat.node.internal.member;

import io.concordat.api.StateMachine;
import io.concordat.node.RocksDbStores;
import io.concordat.runtime.internal.MachineOnDisk;
import io.concordat.storage.DataDirectory;
import io.concordat.storage.DataFiles;
import io.concordat.storage.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The stores that a node owns, one for each group that is hosted with {@link io.concordat.Concordat#onDisk}. The first
 * store creates their directory. Its path is recorded nowhere, or a copy of the node would lead to the live stores.
 */
public final class NodeStores implements Closeable {
    private final Path directory;
    private final boolean temporary;
    private final RocksDbStores stores;

    private NodeStores(Path directory, boolean temporary) {
        this.directory = directory;
        this.temporary = temporary;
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
        return MachineOnDisk.bind(machines, group, () -> stores.of(group));
    }

    /** Call it when the node's threads have ended. */
    @Override
    public void close() throws IOException {
        stores.close();
        if (temporary) {
            DurableFiles.deleteTree(directory);
        }
    }
}
