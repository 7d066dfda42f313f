package io.concordat.node;

import io.concordat.api.StateMachine;
import io.concordat.runtime.internal.MachineOnDisk;
import java.io.Closeable;
import java.io.IOError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The stores of one member's groups, each in a subdirectory with the name of its group. A store is opened on demand,
 * and deleted when its group is removed. Close this after the node. Thread-safe.
 */
public final class RocksDbStores implements Closeable {
    private final Path directory;
    private final Map<String, RocksDbStore> open = new ConcurrentHashMap<>();
    private boolean closed;

    public RocksDbStores(Path directory) {
        this.directory = Objects.requireNonNull(directory, "directory");
    }

    /**
     * The store of a group. Call it in the machine's {@code durableStore} and {@code open}, not in its constructor: a
     * node also creates machines that belong to no group.
     *
     * @throws IOError if the store cannot be opened, or was closed. An exception could become the result of a command
     *     at this member alone
     */
    public RocksDbStore of(String group) {
        RocksDbStore store = open.get(group);
        try {
            return store == null ? openOnce(group) : store;
        } catch (IOException e) {
            throw new IOError(e);
        }
    }

    /**
     * The same machines, with all their keyed state in the store of {@code group}. The argument of their {@code open}
     * then has the costs and limits of {@link io.concordat.api.KeyedStore#state}, except that {@code open} may write 16
     * MiB. Needs engine revision 9. Opens no store.
     *
     * <p>Their version ends in {@code +disk}. To move a deployed machine, host them after it, and upgrade. The entries
     * then move while the group serves, until the metric {@code disk.unmoved} is 0. There is no way back to the heap.
     *
     * @param machines must make a new machine each time, with neither {@code durableStore} nor {@code freeze}
     */
    public Supplier<StateMachine> onDisk(String group, Supplier<? extends StateMachine> machines) {
        requireName(group);
        MachineOnDisk.requireNewMachines(machines);
        return () -> new MachineOnDisk(group, machines.get(), () -> of(group));
    }

    private static void requireName(String group) {
        if (!group.matches("[A-Za-z0-9._-]+") || group.equals(".") || group.equals("..")) {
            throw new IllegalArgumentException("'" + group + "' is not the name of a group");
        }
    }

    private synchronized RocksDbStore openOnce(String group) throws IOException {
        requireName(group);
        if (closed) {
            throw new IOException("the stores in " + directory + " are closed: close them after the node");
        }
        RocksDbStore store = open.get(group);
        if (store == null) {
            store = new RocksDbStore(directory.resolve(group), () -> open.remove(group));
            open.put(group, store);
        }
        return store;
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        IOException failure = null;
        for (RocksDbStore store : open.values()) {
            try {
                store.close();
            } catch (IOException e) {
                failure = e;
            }
        }
        open.clear();
        if (failure != null) {
            throw failure;
        }
    }
}
