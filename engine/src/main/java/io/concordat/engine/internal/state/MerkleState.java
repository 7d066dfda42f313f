package io.concordat.engine.internal.state;

import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.state.ScopedView.ScopedState;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The group's keyed state under a Merkle root. Confined to one thread; frozen views may go anywhere. */
@SuppressWarnings("ReferenceEquality") // a write that changes nothing returns the same state
public final class MerkleState implements KeyedState {
    private FrozenState current;
    private FrozenState marked;

    /** The state when writing last ended. */
    private FrozenState settled;

    /** The keys that were written to a tree since then, and how often one was added or removed. */
    private List<Bytes> written = new ArrayList<>();

    private long resized;
    private boolean writable = true;
    private long overwritten;

    /** Empty, in the form that every log begins with. */
    public MerkleState() {
        this(BucketState.EMPTY);
    }

    /** Continues from {@code view}, whose entries it shares. */
    public MerkleState(FrozenState view) {
        current = view;
        marked = view;
        settled = view;
    }

    /** Changes to the form of engine revision 3, unless it has that. Takes a pass over all entries. */
    public void becomeTree() {
        if (current instanceof BucketState) {
            current = TreeState.of(current);
            marked = current;
            settled = current;
        }
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        return current.get(key);
    }

    @Override
    public void put(Bytes key, Bytes value) {
        replace(key, current.with(key, value), (long) FrozenState.ENTRY_OVERHEAD + key.length() + value.length());
    }

    @Override
    public boolean remove(Bytes key) {
        return replace(key, current.without(key), 0);
    }

    private boolean replace(Bytes key, FrozenState next, long added) {
        if (!writable) {
            throw new IllegalStateException("state was written outside a command: a query must not change it");
        }
        if (next == current) {
            return false;
        }
        if (current instanceof TreeState before && next instanceof TreeState after) {
            written.add(key);
            resized += Math.abs(after.count() - before.count());
        }
        overwritten += added - (next.heapBytes() - current.heapBytes());
        current = next;
        return true;
    }

    @Override
    public void scan(Bytes prefix, Bytes from, Visitor visitor) {
        current.scan(prefix, from, visitor);
    }

    @Override
    public void scan(KeyRange range, Visitor visitor) {
        current.scan(range, visitor);
    }

    @Override
    public long count(KeyRange range) {
        return current.count(range);
    }

    @Override
    public FrozenState freeze() {
        return current;
    }

    @Override
    public KeyedState scoped(Bytes prefix) {
        return new ScopedState(this, prefix);
    }

    /** Memory that all entries are estimated to take: a function of the content. */
    public long bytes() {
        return current.heapBytes();
    }

    /** A checksum of the content, kept up to date by each write. It finds accidents; only the root is a proof. */
    public int fingerprint() {
        return current.fingerprint();
    }

    /** Memory of the entries that were replaced or removed since the last call. Frozen views may still hold them. */
    public long takeOverwrittenBytes() {
        long taken = overwritten;
        overwritten = 0;
        return taken;
    }

    /** Sets the point to which {@link #undo} goes back. */
    public void mark() {
        marked = current;
    }

    /** Takes back all changes since the last {@link #mark}. */
    public void undo() {
        current = marked;
    }

    /** Whether a write has changed something since the last {@link #mark}. */
    public boolean changedSinceMark() {
        return current != marked;
    }

    /** Goes back to a view that was frozen since writing began; returns whether anything was written after it. */
    public boolean revertTo(FrozenState earlier) {
        boolean changed = current != earlier;
        current = earlier;
        return changed;
    }

    /** Rehashes what has changed since the last root, of this state or of a frozen view of it. */
    public Hash root() {
        return current.root();
    }

    /**
     * Between commands writing is a bug that would make replicas differ; it is caught at the first key.
     *
     * <p>When writing ends, a tree gets the shape that follows from the net changes alone. Machines may write equal
     * values in an order that differs between replicas, as a parallel stream does, and the root must not show that.
     */
    public void writable(boolean allowed) {
        writable = allowed;
        if (!allowed) {
            if (resized > 1 && current instanceof TreeState now && settled instanceof TreeState before) {
                written.sort(null);
                current = now.rewrittenFrom(before, written);
            }
            written = new ArrayList<>();
            resized = 0;
            settled = current;
        }
        marked = current;
    }
}
