package io.concordat.machine.internal;

import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.api.StateMachine;
import io.concordat.api.View;
import io.concordat.api.internal.OpenCall;
import io.concordat.api.internal.ScopedView;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Moves a machine's entries from the heap to its store, in steps and under the same keys. The progress is ordinary
 * state, so undo, snapshots and backups need no rules for it. While the heap has entries, it also has these keys, which
 * the machine does not see:
 *
 * <pre>
 * OWN "n"      u64 cluster time of the next step; Long.MAX_VALUE if all remaining entries are too large for the store
 * OWN "v" key  empty: open has replaced or removed the store's entry, which is void
 * </pre>
 *
 * <p>These keys, the constants and the order of the steps decide the replicated state, so no release may change them.
 */
public final class DiskMove {
    /** Begins with the byte that {@code PartScope} reserves. */
    private static final Bytes OWN = Bytes.concat(Bytes.fromHex("80"), Bytes.utf8("disk.concordat/"));

    private static final Bytes NEXT_STEP = Bytes.concat(OWN, Bytes.utf8("n"));
    private static final Bytes VOIDED = Bytes.concat(OWN, Bytes.utf8("v"));
    private static final int STEP_ENTRIES = 100;
    private static final int STEP_BYTES = 512 << 10;
    private static final long STEP_NANOS = 50_000_000;
    private static final int MAX_STORED_BYTES = 8 << 20;
    private static final int OPEN_BYTES_PER_WRITE = 128;

    /** An upgrade is refused at half of this, because the state can grow between its trial and its handover. */
    public static final int MAX_OPEN_BYTES = 32 << 20;

    public static final String OPEN_RULE = "open() of a machine on disk may write at most 16 MiB, because its writes"
            + " pass through the heap. Each write counts " + OPEN_BYTES_PER_WRITE + " bytes more, so about 100,000"
            + " small entries fit: convert the entries when you read them, or by commands";

    private final KeyedState heap;
    private final KeyedState voided;
    private final KeyedState store;
    private boolean opening;
    private long writtenByOpen;

    /** Only a shortcut: members set it at different times, so no result may depend on it. */
    private volatile boolean complete;

    DiskMove(KeyedState heap, KeyedState store) {
        this.heap = heap;
        this.voided = heap.scoped(VOIDED);
        // Tests record only the writes to a store's scopes.
        this.store = store.scoped(Bytes.EMPTY);
    }

    /** Whether a machine's part of the heap holds an unfinished move. */
    public static boolean isUnderWay(View heap) {
        return heap.first(KeyRange.prefix(OWN)) != null;
    }

    /** What the machine sees of these frozen views, at any point of the move. */
    static View merged(View heap, View store) {
        return heap.first(KeyRange.all()) == null
                ? store
                : new MergedView(Bytes.EMPTY, heap, new ScopedView(heap, VOIDED), store);
    }

    /** Whether a step has run, and another will follow. */
    public static boolean isBetweenSteps(View heap) {
        Bytes next = heap.get(NEXT_STEP);
        return next != null && next.u64(0) != 0 && next.u64(0) != Long.MAX_VALUE;
    }

    /** Whether this key of the heap records the progress of the move. */
    public static boolean isOwn(Bytes key) {
        return key.length() >= OWN.length() && key.slice(0, OWN.length()).equals(OWN);
    }

    /** The key of the store that this key of the heap marks as void; null if it is no such mark. */
    public static @Nullable Bytes voidedBy(Bytes key) {
        int length = VOIDED.length();
        return key.length() >= length && key.slice(0, length).equals(VOIDED)
                ? key.slice(length, key.length() - length)
                : null;
    }

    /** A larger entry stays in the heap. A step that failed on it would hold up all timers for ever. */
    static boolean fitsStore(Bytes key, Bytes value) {
        return Math.max(key.length(), value.length()) <= MAX_STORED_BYTES;
    }

    MoveTarget.Opened open(StateMachine machine) {
        long inHeap = heap.count(KeyRange.all());
        boolean underWay = isUnderWay(heap);
        opening = true;
        OpenCall.programOpens();
        try {
            machine.open(new MovingState(this, Bytes.EMPTY, heap, voided, store));
        } finally {
            opening = false;
        }
        if (writtenByOpen > 0 || (inHeap > 0 && !underWay)) {
            resume();
        }
        return new MoveTarget.Opened(inHeap, underWay, writtenByOpen);
    }

    boolean isOpening() {
        return opening;
    }

    void chargeOpen(long bytes) {
        writtenByOpen += OPEN_BYTES_PER_WRITE + bytes;
        if (writtenByOpen > MAX_OPEN_BYTES) {
            throw new IllegalArgumentException(OPEN_RULE);
        }
    }

    /** Before the state is final, an undo could bring entries back. */
    void settled() {
        complete = unmoved() == 0;
    }

    boolean isComplete() {
        return complete;
    }

    /** Positive until the last step. The time of the next step counts only if nothing else is left. */
    long unmoved() {
        long entries = complete ? 0 : heap.count(KeyRange.all());
        return entries > 1 ? entries - 1 : entries;
    }

    long nextStep() {
        Bytes next = complete ? null : heap.get(NEXT_STEP);
        return next == null ? Long.MAX_VALUE : next.u64(0);
    }

    void resume() {
        stepAt(0);
    }

    private void stepAt(long clusterNanos) {
        heap.put(NEXT_STEP, new ByteWriter(Long.BYTES).u64(clusterNanos).toBytes());
    }

    void step(long now) {
        heap.remove(NEXT_STEP);
        boolean progressed = removeVoidEntries() || moveEntries();
        if (heap.first(KeyRange.all()) != null) {
            stepAt(progressed ? now + STEP_NANOS : Long.MAX_VALUE);
        }
    }

    /** They go first, or their marks would apply to the entries that replace them. */
    private boolean removeVoidEntries() {
        boolean any = voided.first(KeyRange.all()) != null;
        voided.scan(KeyRange.all().limit(STEP_ENTRIES), (key, empty) -> {
            store.remove(key);
            return voided.remove(key);
        });
        return any;
    }

    private boolean moveEntries() {
        long[] bytes = {0};
        int[] entries = {0};
        heap.scan(KeyRange.all(), (key, value) -> {
            if (fitsStore(key, value)) {
                if (store.get(key) == null) {
                    store.put(key, value);
                }
                heap.remove(key);
                bytes[0] += key.length() + value.length();
                entries[0]++;
            }
            return bytes[0] < STEP_BYTES && entries[0] < STEP_ENTRIES;
        });
        return entries[0] > 0;
    }
}
