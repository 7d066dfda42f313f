package io.concordat.engine.internal.state.store;

import io.concordat.api.DurableStore;
import io.concordat.api.DurableStore.Summary;
import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.KeyedStore;
import io.concordat.api.View;
import io.concordat.api.internal.BatchedState;
import io.concordat.api.internal.KeyFunctionCall;
import io.concordat.api.internal.Mistake;
import io.concordat.api.internal.Schema;
import io.concordat.api.internal.ScopedView.ScopedState;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.state.StateObserver;
import io.concordat.engine.internal.state.WrittenScopes;
import io.concordat.machine.internal.MoveTarget;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The working state of a {@link KeyedStore}. It outlasts its databases, each of which begins as a copy of a checkpoint.
 * Thread-safe. After a failure of the database, every access throws {@link java.io.UncheckedIOException}.
 */
public final class StoreState implements BatchedState, MoveTarget {

    /** By thread, because the trial of a new version opens its machine while the old one runs. */
    private final Map<Thread, Opening> openings = new ConcurrentHashMap<>();

    /** The threads that are inside {@link #reading}. */
    private final Map<Thread, View> pinned = new ConcurrentHashMap<>();

    /** Held while a group checks that the store has no owner, and marks it as its own. */
    public final Object claimLock = new Object();

    public final RunCounter runs;

    private final List<WrittenKeys> watches = new CopyOnWriteArrayList<>();

    private volatile BufferedDatabase database;

    private volatile Runnable writeCheck = this::refuseWithoutNode;
    private volatile BooleanSupplier inCall = () -> false;
    private volatile BooleanSupplier helpsCall = () -> false;
    private volatile @Nullable Schema schema;
    private volatile StateObserver observer = StateObserver.NONE;
    private volatile Consumer<Mistake> onMisuse = mistake -> {};
    /** Whether the present batch has written on a helper thread. */
    private boolean helped;

    private boolean reverted;
    private @Nullable WrittenScopes watched;

    private record Opening(KeyedState watched, StoreUse use) {}

    /** Opens the copy of a checkpoint. */
    public interface Replacement {
        StoreDatabase open() throws IOException;
    }

    public StoreState(StoreDatabase empty) {
        this(empty, RunCounter.NONE);
    }

    public StoreState(StoreDatabase empty, RunCounter runs) {
        this.runs = runs;
        this.database = new BufferedDatabase(empty, new StoreTotals());
    }

    /** Null for other kinds of stores. Throws {@link IllegalArgumentException} for a keyed store with another state. */
    public static @Nullable StoreState of(@Nullable DurableStore store) {
        if (!(store instanceof KeyedStore keyed)) {
            return null;
        }
        if (keyed.state() instanceof StoreState state) {
            return state;
        }
        throw new IllegalArgumentException("KeyedStore.state() must return the state of a RocksDbStore itself, so that"
                + " the node can undo writes. Wrap or scope it in the machine's open()");
    }

    /** Without a node there are no checkpoints, so the next start would lose the data. */
    private synchronized void refuseWithoutNode() {
        IllegalStateException refusal = new IllegalStateException("no node uses this store's state: return the store"
                + " from StateMachine.durableStore(). A wrapper around it must implement KeyedStore");
        if (reverted) {
            // A node runs on a wrapper. Other members may make this write, so catching the refusal must not help.
            database.latch.fail(refusal);
        }
        throw refusal;
    }

    /** {@code check} runs before each write, and throws to refuse it. */
    public void checkWritesWith(Runnable check) {
        writeCheck = check;
    }

    /** {@code check} tells whether the current thread works for a call of the machine. */
    public void detectCallsWith(BooleanSupplier check) {
        inCall = check;
    }

    /** {@code check} tells whether another thread that freezes this state must see the call's writes. It may block. */
    public void detectHelpersWith(BooleanSupplier check) {
        helpsCall = check;
    }

    /** {@code handler} gets the mistakes of the maps in this store, and throws to fail the running call. */
    public void reportMisuseTo(Consumer<Mistake> handler) {
        onMisuse = handler;
    }

    /** Reports further writes to {@code scopes}, and returns whoever has got them so far. */
    public synchronized @Nullable WrittenScopes reportWritesTo(WrittenScopes scopes) {
        WrittenScopes earlier = watched;
        watched = scopes;
        return earlier;
    }

    public void showTo(StateObserver next) {
        observer = next;
    }

    /** The maps that a command makes on this store share the indexes of that schema. */
    public void belongsTo(Schema running) {
        schema = running;
    }

    @Nullable
    Schema schema() {
        return schema;
    }

    void misused(Mistake mistake) {
        onMisuse.accept(mistake);
    }

    /**
     * Runs a machine's {@code open}, which must not write, because members open machines at different indexes.
     *
     * @param watch wraps the state from which the machine's maps get their scopes
     */
    public StoreUse opening(UnaryOperator<KeyedState> watch, Runnable open) {
        Thread thread = Thread.currentThread();
        Opening outer = openings.get(thread);
        Opening base = outer == null ? new Opening(new ScopedState(this, Bytes.EMPTY), new StoreUse()) : outer;
        openings.put(thread, new Opening(watch.apply(base.watched()), base.use()));
        try {
            open.run();
            return base.use();
        } finally {
            openings.compute(thread, (same, inner) -> outer);
        }
    }

    /** Runs {@code code}, whose reads on this thread see {@code frozen} in place of the working state, if given. */
    public void reading(@Nullable View frozen, Runnable code) {
        if (frozen != null) {
            // The wrapper ignores close(), so it can be handed out many times.
            pinned.put(Thread.currentThread(), KeyedState.readOnly(frozen));
        }
        try {
            code.run();
        } finally {
            pinned.remove(Thread.currentThread());
        }
    }

    /** Every read asks for it. */
    private @Nullable View pinnedView() {
        KeyFunctionCall.checkStateAccess();
        return pinned.isEmpty() ? null : pinned.get(Thread.currentThread());
    }

    @Override
    public void opened(Opened move) {
        Opening opening = openings.get(Thread.currentThread());
        if (opening != null) {
            opening.use().move = move;
        }
    }

    @Override
    public KeyedState scoped(Bytes prefix) {
        Opening opening = openings.get(Thread.currentThread());
        if (opening == null) {
            return new StoreScope(this, prefix);
        }
        opening.use().scopes.add(prefix);
        return opening.watched().scoped(prefix);
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        View frozen = pinnedView();
        return frozen == null ? getWorking(key) : frozen.get(key);
    }

    private synchronized @Nullable Bytes getWorking(Bytes key) {
        observer.read(key);
        return database.get(key);
    }

    @Override
    public void put(Bytes key, Bytes value) {
        int longest = Math.max(key.length(), value.length());
        if (longest > StoreContent.MAX_BYTES) {
            throw new IllegalArgumentException("a key or value in the store has at most " + StoreContent.MAX_BYTES
                    + " bytes, not " + longest + ": divide it among several entries");
        }
        write(key, value);
    }

    @Override
    public boolean remove(Bytes key) {
        return write(Objects.requireNonNull(key, "key"), null);
    }

    private boolean write(Bytes key, @Nullable Bytes value) {
        if (!openings.isEmpty() && openings.containsKey(Thread.currentThread())) {
            throw new IllegalArgumentException(
                    "open() must not write to the durable store: store or move the values by commands");
        }
        KeyFunctionCall.checkStateAccess();
        writeCheck.run();
        boolean byHelper = !inCall.getAsBoolean();
        synchronized (this) {
            helped |= byHelper;
            if (watched != null) {
                watched.wrote(key);
            }
            observer.wrote(key);
            if (!watches.isEmpty()) {
                watches.forEach(watch -> watch.add(key));
            }
            return database.set(key, value);
        }
    }

    /** Collects the keys of further writes, until the result is closed. */
    public WrittenKeys watchWrites() {
        WrittenKeys watch = new WrittenKeys(watches::remove);
        watches.add(watch);
        return watch;
    }

    /** See {@link StoreDatabase#openScratch}. */
    public StoreDatabase openScratch() throws IOException {
        return database.openScratch();
    }

    @Override
    public void scan(Bytes prefix, Bytes from, Visitor visitor) {
        scan(KeyRange.prefix(prefix).from(from), visitor);
    }

    @Override
    public void scan(KeyRange range, Visitor visitor) {
        try (View view = forScan()) {
            view.scan(range, visitor);
        }
    }

    private synchronized View forScan() {
        View frozen = pinnedView();
        return frozen == null ? observed(database.forScan()) : frozen;
    }

    /**
     * A command sees its own writes, and readers see whole batches. Once a helper has written, any thread may belong to
     * the same pool, and its result must not depend on which thread that pool has chosen.
     */
    @Override
    public View freeze() {
        View frozen = pinnedView();
        if (frozen != null) {
            return frozen;
        }
        boolean ofMachine = inCall.getAsBoolean() || helpsCall.getAsBoolean();
        synchronized (this) {
            return observed(ofMachine || helped ? database.freezePresent() : database.freezeCommitted());
        }
    }

    private View observed(View view) {
        return observer.observed(view, Bytes.EMPTY);
    }

    @Override
    public synchronized View freezeLastBatch() {
        View frozen = pinnedView();
        return frozen == null ? observed(database.freezeCommitted()) : frozen;
    }

    /** The state between two batches. A failed read of it does not fail the store. Close it exactly once. */
    public synchronized View freezeForReaders(boolean rehearsal) {
        return database.forReaders(rehearsal);
    }

    public SlowReads slowReads() {
        return database.slowReads;
    }

    /** Call it regularly: the ages of views are only as exact as its interval. */
    public synchronized ViewUse sampleViews(long nowNanos) {
        return database.sampleViews(nowNanos);
    }

    /** Not synchronized, so that a slow file system holds up no command. */
    public long spareBytes() throws IOException {
        return database.spareBytes();
    }

    /** See {@link StoreDatabase#purgeProgress}. */
    public long purgeProgress() throws IOException {
        return database.purgeProgress();
    }

    /** The purges of the present database. */
    public StorePurge purges() {
        return database.purge;
    }

    /** Compressed, with replaced entries, and without the newest writes. It may block, but holds up no command. */
    public long estimateBytes(KeyRange range) {
        return database.estimateBytes(range);
    }

    /** The real time that the present database has spent on hashing and writing. Only for the metrics. */
    public long writeNanos() {
        return database.writeNanos.get();
    }

    /** The number of changes since the last {@link #commit}. */
    public synchronized long position() {
        return database.position();
    }

    /** Takes back the changes after that {@link #position}. */
    public synchronized void undoTo(long position) {
        database.undoTo(position);
    }

    /** The changes so far will not be undone, and readers may see them. */
    public synchronized void commit() {
        database.commit();
        helped = false;
    }

    public synchronized Summary summary() {
        return database.totals().summary();
    }

    /** Writes what is buffered to the database, and returns its {@linkplain StoreTotals#encode totals}. */
    public synchronized Bytes flush() {
        return database.totals().encode();
    }

    /** Why this state cannot be used until it is replaced; null if it can. */
    public @Nullable Throwable failure() {
        if (database.latch.failure() == null) {
            return null;
        }
        // A replacement may be under way.
        synchronized (this) {
            return database.latch.failure();
        }
    }

    /** Closes the database, with its frozen views, and continues on the next one. */
    public synchronized void replace(StoreTotals totals, Replacement next) throws IOException {
        database.close("a snapshot has replaced this state of the store: use a view that was frozen after it");
        database = new BufferedDatabase(next.open(), totals);
        reverted = true;
        watches.forEach(WrittenKeys::lose);
    }

    /** Unlike {@link #close}, which programs can reach and which has no effect. */
    public synchronized void closeDatabase() {
        database.close("the store is closed: close it only after its node and its readers");
    }
}
