package io.concordat.node;

import io.concordat.api.DurableStore.Summary;
import io.concordat.api.KeyedState;
import io.concordat.api.KeyedStore;
import io.concordat.storage.internal.store.StoreDirectory;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Keyed state in RocksDB, for a state that is larger than the heap. A machine returns the store from {@link
 * io.concordat.api.StateMachine#durableStore}, and opens its maps on {@link #state}. The methods for checkpoints are
 * the node's. Open the store before the node, and close it after the node.
 *
 * <p>Most programs use {@link io.concordat.Concordat#onDisk} instead, which also moves an existing state. A map,
 * request ids or an outbox that a deployed machine merely opens here begin empty.
 *
 * <pre>{@code
 * try (RocksDbStore store = new RocksDbStore(Path.of("ledger-store"));
 *         Node node = Concordat.node(home).host("ledger", () -> new Ledger(store)).start()) {
 *     ...
 * }
 * }</pre>
 */
public final class RocksDbStore implements KeyedStore, Closeable {
    private final StoreDirectory directory;
    private final @Nullable Runnable erased;

    /**
     * Opens or creates a store. Its state is empty until a node starts on it.
     *
     * @throws IOException if the directory is in use, or holds other files
     */
    public RocksDbStore(Path directory) throws IOException {
        this(directory, null);
    }

    /** With {@code erased}, the store ends with its group. Otherwise it stays open for a new group of that name. */
    RocksDbStore(Path directory, @Nullable Runnable erased) throws IOException {
        this.directory = new StoreDirectory(directory);
        this.erased = erased;
    }

    @Override
    public KeyedState state() {
        return directory.state();
    }

    /**
     * Rewrites this member's store without the values that it has deleted or replaced so far, for data that must not
     * stay on a disk. Older checkpoints keep them until two more snapshots are written. The store frees space without
     * this call too, but promises nothing for a single value.
     *
     * <p>It blocks for a time in proportion to the size of the store, while commands continue. So call it on a thread
     * of the program, never in the machine.
     *
     * @param waitForViews how long to wait until the views that still show such values are closed
     * @throws IOException if such a view stays open, the disk has no room for a copy of the store, or the store is
     *     closed or gets another state meanwhile. Nothing is lost, and the call can be repeated
     */
    public void purge(Duration waitForViews) throws IOException {
        directory.purge(waitForViews);
    }

    @Override
    public Summary summary() {
        return directory.summary();
    }

    @Override
    public void save(String checkpoint) throws IOException {
        directory.save(checkpoint);
    }

    @Override
    public void revert(String checkpoint) throws IOException {
        directory.revert(checkpoint);
    }

    @Override
    public InputStream read(String checkpoint) throws IOException {
        return directory.read(checkpoint);
    }

    @Override
    public Summary receive(String checkpoint, InputStream content) throws IOException {
        return directory.receive(checkpoint, content);
    }

    @Override
    public List<String> checkpoints() throws IOException {
        return directory.checkpoints();
    }

    @Override
    public void delete(String checkpoint) throws IOException {
        directory.delete(checkpoint);
    }

    @Override
    public void close() throws IOException {
        directory.close();
    }

    @Override
    public void removed() throws IOException {
        if (erased != null) {
            try {
                directory.erase();
            } finally {
                erased.run();
            }
        }
    }
}
