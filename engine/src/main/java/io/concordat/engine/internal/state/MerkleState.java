package io.concordat.engine.internal.state;

import io.concordat.api.KeyedState;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.state.BucketDigests.StateDigest;
import io.concordat.engine.internal.state.FrozenState.MergedScan;
import io.concordat.engine.internal.state.ScopedView.ScopedState;
import io.concordat.engine.internal.state.TreeNode.Page;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The group's canonical state: 1,024 fixed buckets of persistent trees under a Merkle root that depends on the content
 * alone, whatever the history. Confined to one thread; frozen views may go anywhere.
 */
public final class MerkleState implements KeyedState {
    private Object owner = new Object();
    private Page[] pages = new Page[Page.WIDTH];
    private boolean shared;
    private boolean writable = true;
    private final List<Change> changes = new ArrayList<>();
    private boolean recording;
    private long bytes;
    private long overwritten;
    private int fingerprint;

    /** What a bucket held before a write. */
    private record Change(int bucket, @Nullable TreeNode before) {}

    public MerkleState() {
        Arrays.setAll(pages, i -> new Page(owner));
    }

    /** Continues from {@code view}, whose entries it shares. */
    public MerkleState(FrozenState view) {
        this();
        revertTo(view);
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        int bucket = StateDigest.bucket(key);
        return TreeNode.get(pages[bucket / Page.WIDTH].buckets[bucket % Page.WIDTH], key);
    }

    @Override
    public void put(Bytes key, Bytes value) {
        int bucket = StateDigest.bucket(key);
        TreeNode old = pages[bucket / Page.WIDTH].buckets[bucket % Page.WIDTH];
        TreeNode now = TreeNode.put(old, key, value);
        replace(bucket, old, now);
        if (now != old) {
            long added = (long) TreeNode.ENTRY_OVERHEAD + key.length() + value.length();
            overwritten += added - (TreeNode.bytes(now) - TreeNode.bytes(old));
        }
    }

    @Override
    public boolean remove(Bytes key) {
        int bucket = StateDigest.bucket(key);
        TreeNode old = pages[bucket / Page.WIDTH].buckets[bucket % Page.WIDTH];
        TreeNode rest = TreeNode.remove(old, key);
        replace(bucket, old, rest);
        overwritten += TreeNode.bytes(old) - TreeNode.bytes(rest);
        return rest != old;
    }

    private void replace(int bucket, @Nullable TreeNode old, @Nullable TreeNode now) {
        if (!writable) {
            throw new IllegalStateException("state was written outside a command: a query must not change it");
        }
        if (old != now) {
            if (recording) {
                changes.add(new Change(bucket, old));
            }
            set(bucket, now);
        }
    }

    private void set(int bucket, @Nullable TreeNode now) {
        if (shared) {
            pages = pages.clone();
            shared = false;
        }
        int at = bucket / Page.WIDTH;
        if (pages[at].owner != owner) {
            pages[at] = pages[at].copyFor(owner);
        }
        TreeNode old = pages[at].buckets[bucket % Page.WIDTH];
        bytes += TreeNode.bytes(now) - TreeNode.bytes(old);
        fingerprint += TreeNode.fingerprint(now) - TreeNode.fingerprint(old);
        pages[at].buckets[bucket % Page.WIDTH] = now;
        pages[at].digest = null;
    }

    @Override
    public void scan(Bytes prefix, Bytes from, Visitor visitor) {
        MergedScan.run(pages, prefix, from, visitor);
    }

    @Override
    public FrozenState freeze() {
        shared = true;
        owner = new Object();
        return new FrozenState(pages);
    }

    @Override
    public KeyedState scoped(Bytes prefix) {
        return new ScopedState(this, prefix);
    }

    /** Memory that all entries are estimated to take: a function of the content. */
    public long bytes() {
        return bytes;
    }

    /** A checksum of the content, kept up to date by each write. It finds accidents; only the root is a proof. */
    public int fingerprint() {
        return fingerprint;
    }

    /** Memory of the entries that were replaced or removed since the last call. Frozen views may still hold them. */
    public long takeOverwrittenBytes() {
        long taken = overwritten;
        overwritten = 0;
        return taken;
    }

    /** Records changes from here on, so that {@link #undo} can take them back; ends with {@link #writable}. */
    public void mark() {
        recording = true;
        changes.clear();
    }

    /** Takes back all changes since the last {@link #mark}. */
    public void undo() {
        undoAfter(0);
    }

    /** How many writes have changed something since the last {@link #mark}. */
    public int writes() {
        return changes.size();
    }

    /** Takes back the changes since {@link #writes} had this value. */
    public void undoAfter(int writes) {
        while (changes.size() > writes) {
            Change last = changes.remove(changes.size() - 1);
            set(last.bucket(), last.before());
        }
    }

    /** Goes back to an earlier view of this state; returns whether anything was written since. */
    public boolean revertTo(FrozenState earlier) {
        changes.clear();
        boolean written = false;
        for (int bucket = 0; bucket < BucketDigests.BUCKETS; bucket++) {
            if (pages[bucket / Page.WIDTH].buckets[bucket % Page.WIDTH] != earlier.top(bucket)) {
                set(bucket, earlier.top(bucket));
                written = true;
            }
        }
        return written;
    }

    /** Rehashes the buckets changed since the last root, of this state or of a frozen view of it. */
    public Hash root() {
        return StateDigest.root(pages);
    }

    /** Between commands writing is a bug that would make replicas differ; it is caught at the first key. */
    public void writable(boolean allowed) {
        writable = allowed;
        recording = false;
        changes.clear();
    }
}
