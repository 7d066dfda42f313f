package io.concordat.engine.internal.execution.feed;

import io.concordat.api.Changes;
import io.concordat.api.Changes.Change;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.feed.internal.FeedBatch;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one batch, as they are kept for listeners. Unpacked, each change has five objects, which live just
 * long enough for every young collection to copy them. The JVM would answer those longer pauses with a larger heap.
 * Thread-safe.
 */
final class PackedChanges {
    /** The heap size of a change, its two {@code Bytes} and the headers of their arrays, with compressed references. */
    private static final int CHANGE_BYTES = 128;

    private static final int BATCH_BYTES = 68;

    /** A command or reply of this length or more is not copied: the state may share its array. */
    private static final int LARGE = 255;

    /** A batch of millions of changes, which a timer can publish, must not exceed the length of an array. */
    private static final int MOST_COPIED_BYTES = 16 << 20;

    private final long index;
    private final long clusterNanos;
    private final boolean withoutCommand;
    private final long weight;

    /** Commands and replies in turn, each as its length (u8) and its bytes, or as {@link #LARGE} alone. */
    private final byte[] copied;

    private final List<Bytes> shared;

    private @Nullable WeakReference<Changes> inUse;

    PackedChanges(Changes batch, boolean withoutCommand) {
        this.index = batch.index();
        this.clusterNanos = batch.clusterNanos();
        this.withoutCommand = withoutCommand;
        long bytes = BATCH_BYTES;
        long packed = 0;
        for (Change change : batch.changes()) {
            packed += packedBytes(change.command()) + packedBytes(change.reply());
        }
        ByteWriter out = new ByteWriter((int) Math.min(packed, MOST_COPIED_BYTES));
        List<Bytes> others = new ArrayList<>();
        for (Change change : batch.changes()) {
            pack(change.command(), out, others);
            pack(change.reply(), out, others);
            bytes += (long) CHANGE_BYTES
                    + change.command().length()
                    + change.reply().length();
        }
        this.weight = bytes;
        this.copied = out.toBytes().compact().backingArray();
        this.shared = List.copyOf(others);
    }

    private static int packedBytes(Bytes value) {
        return 1 + (value.length() < LARGE ? value.length() : 0);
    }

    private static void pack(Bytes value, ByteWriter out, List<Bytes> others) {
        if (value.length() < LARGE && out.size() < MOST_COPIED_BYTES) {
            out.u8(value.length()).raw(value);
        } else {
            out.u8(LARGE);
            // A slice would keep its whole array in memory.
            others.add(value.compact());
        }
    }

    long index() {
        return index;
    }

    boolean withoutCommand() {
        return withoutCommand;
    }

    /** About the heap that the changes take when they are unpacked. Small ones take less while they are packed. */
    long weight() {
        return weight;
    }

    /** Callers share one copy for as long as any of them holds it, so the heap does not grow with the listeners. */
    synchronized FeedBatch unpack() {
        Changes changes = inUse == null ? null : inUse.get();
        if (changes == null) {
            changes = decode();
            inUse = new WeakReference<>(changes);
        }
        return new FeedBatch(changes, withoutCommand);
    }

    private Changes decode() {
        ByteBuffer in = ByteBuffer.wrap(copied);
        Iterator<Bytes> others = shared.iterator();
        List<Change> changes = new ArrayList<>();
        while (in.hasRemaining()) {
            changes.add(new Change(next(in, others), next(in, others)));
        }
        return new Changes(index, clusterNanos, changes);
    }

    private static Bytes next(ByteBuffer in, Iterator<Bytes> others) {
        int length = Byte.toUnsignedInt(in.get());
        if (length == LARGE) {
            return others.next();
        }
        // Not a slice, or a listener that keeps one change would keep the batch.
        byte[] value = new byte[length];
        in.get(value);
        return Bytes.wrap(value);
    }
}
