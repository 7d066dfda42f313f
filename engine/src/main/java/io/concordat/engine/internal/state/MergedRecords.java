package io.concordat.engine.internal.state;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The records of a stored tree after puts to its {@link PrunedTree}. The pruned tree has the first entry of each node
 * that a put can have moved, so it gives the shape wherever it has the key. All other records are copied.
 */
public final class MergedRecords implements RecordCursor {
    private final TreeRecords pruned;
    private final Set<Bytes> keys;
    private final RecordReader stored;
    private @Nullable Object storedEntry;

    /** Negative if only the pruned tree has the present key, positive if only the stored one has it. */
    private int order;

    /** {@code pruned} was read for {@code keys} from the same bytes that {@code in} gives. */
    public MergedRecords(TreeState pruned, Set<Bytes> keys, InputStream in, long length) throws IOException {
        this.pruned = new TreeRecords(pruned);
        this.keys = keys;
        this.stored = new RecordReader(in, length);
        readStored();
        compare();
    }

    @Override
    public boolean isOver() {
        return storedEntry == null && pruned.isOver();
    }

    @Override
    public int ended() {
        return order <= 0 ? pruned.ended() : stored.ended();
    }

    @Override
    public Bytes key() {
        return order <= 0 ? pruned.key() : Entries.key(Objects.requireNonNull(storedEntry));
    }

    @Override
    public Bytes value() {
        return order <= 0 && keys.contains(pruned.key())
                ? pruned.value()
                : Entries.value(Objects.requireNonNull(storedEntry));
    }

    @Override
    public void advance() throws IOException {
        if (order <= 0) {
            pruned.advance();
        }
        if (order >= 0) {
            readStored();
        }
        compare();
    }

    private void readStored() throws IOException {
        try {
            storedEntry = stored.next() ? stored.entry() : null;
        } catch (MalformedException e) {
            throw new IOException("the state has changed since it was verified: " + e.getMessage(), e);
        }
    }

    private void compare() {
        order = storedEntry == null ? -1 : pruned.isOver() ? 1 : -Entries.compare(storedEntry, pruned.key());
    }
}
