package io.concordat.node;

import io.concordat.api.StateMachine;
import io.concordat.machine.internal.MachineOnDisk;
import io.concordat.machine.internal.MachineOnDisk.SharedStore;
import java.io.Closeable;
import java.io.IOError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The stores of one member's groups, each in a subdirectory with the name of its group. A store is opened on demand,
 * and deleted when its group is removed. Close this after the node. Thread-safe.
 *
 * <p>Most programs use {@link io.concordat.Concordat#onDisk} instead, which keeps the stores in the node's directory.
 * A member needs its stores to start, so this directory must be on a persistent volume too.
 */
public final class RocksDbStores implements Closeable {
    private final Path directory;
    private final Map<String, RocksDbStore> open = new ConcurrentHashMap<>();

    /** The groups whose present stores {@link #of} has returned. */
    private final Set<String> held = ConcurrentHashMap.newKeySet();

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
        RocksDbStore store = find(group);
        held.add(group);
        return store;
    }

    private RocksDbStore find(String group) {
        RocksDbStore store = open.get(group);
        try {
            return store == null ? openOnce(group) : store;
        } catch (IOException e) {
            throw new IOError(e);
        }
    }

    /**
     * As {@link io.concordat.Concordat#onDisk}, in the store of {@code group}, which no other group may name. Opens no
     * store.
     *
     * @param machines must make a new machine each time, with neither {@code durableStore} nor {@code freeze}
     */
    public Supplier<StateMachine> onDisk(String group, Supplier<? extends StateMachine> machines) {
        requireName(group);
        MachineOnDisk.requireNewMachines(machines);
        SharedStore store = new SharedStore(() -> find(group), () -> held.contains(group), directory);
        return () -> new MachineOnDisk(group, machines.get(), store);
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
            store = new RocksDbStore(directory.resolve(group), () -> {
                held.remove(group);
                open.remove(group);
            });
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
