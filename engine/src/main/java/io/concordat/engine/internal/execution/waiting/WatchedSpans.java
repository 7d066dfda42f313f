package io.concordat.engine.internal.execution.waiting;

import io.concordat.api.View;
import io.concordat.api.internal.RunningAttempt;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.state.StateObserver;
import io.concordat.runtime.internal.Invariant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The watches on one state, which is the heap or a store. A write costs one lookup among the watched keys, and one
 * among the ranges. Confined to the applying loop, apart from the reads of an attempt.
 *
 * @param <R> a reader
 */
final class WatchedSpans<R> implements StateObserver {
    /** A digest is computed after each batch that writes to its span, so it must be cheap. */
    private static final int MOST_DIGESTED_ENTRIES = 64;

    private static final int MOST_DIGESTED_BYTES = 64 << 10;

    private final View state;
    private final Bytes scope;
    private final Consumer<SpanWatch<R>> written;
    private final SpanWatch<R> everything;
    private final Map<KeySpan, SpanWatch<R>> all = new HashMap<>();
    private final Map<Bytes, SpanWatch<R>> keys = new HashMap<>();
    private final SpanTree<SpanWatch<R>> ranges = new SpanTree<>();
    private final Set<SpanWatch<R>> writtenInAttempt = new LinkedHashSet<>();
    private final Consumer<SpanWatch<R>> hit = this::hit;
    private volatile @Nullable SpanReads reads;
    private boolean hasHadAttempts;

    /**
     * @param scope the scope of the machine's keys
     * @param everything contains all of those keys
     */
    WatchedSpans(View state, Bytes scope, SpanWatch<R> everything, Consumer<SpanWatch<R>> written) {
        this.state = state;
        this.scope = scope;
        this.everything = everything;
        this.written = written;
    }

    SpanReads begin(RunningAttempt attempt) {
        Invariant.check(reads == null, "an attempt begins within another one");
        SpanReads begun = new SpanReads(attempt);
        hasHadAttempts = true;
        reads = begun;
        return begun;
    }

    /** Writes that were undone must not count, or two empty attempts could wake each other for ever. */
    void end(boolean keepsWrites) {
        reads = null;
        if (keepsWrites) {
            writtenInAttempt.forEach(written);
        }
        writtenInAttempt.clear();
    }

    @Override
    public void read(Bytes key) {
        SpanReads open = reads;
        if (open != null && open.isRecording()) {
            open.add(KeySpan.of(key));
        }
    }

    @Override
    public View observed(View view, Bytes prefix) {
        SpanReads open = reads;
        return open != null && open.isRecording() ? open.through(view, prefix) : view;
    }

    @Override
    public void wrote(Bytes key) {
        if (!hasHadAttempts || !key.startsWith(scope)) {
            return;
        }
        hit(everything);
        SpanWatch<R> ofKey = keys.isEmpty() ? null : keys.get(key);
        if (ofKey != null) {
            hit(ofKey);
        }
        ranges.forEachWith(key, hit);
    }

    private void hit(SpanWatch<R> watch) {
        if (reads == null) {
            written.accept(watch);
        } else {
            writtenInAttempt.add(watch);
        }
    }

    /** It lasts until its last reader is removed. */
    SpanWatch<R> watch(KeySpan span) {
        return all.computeIfAbsent(span, same -> {
            SpanWatch<R> watch = new SpanWatch<>(() -> digestOf(span), () -> forget(span));
            if (span.isOneKey()) {
                keys.put(span.from(), watch);
            } else {
                ranges.add(span, watch);
            }
            return watch;
        });
    }

    private void forget(KeySpan span) {
        all.remove(span);
        if (span.isOneKey()) {
            keys.remove(span.from());
        } else {
            ranges.remove(span);
        }
    }

    private @Nullable Hash digestOf(KeySpan span) {
        ByteWriter entries = new ByteWriter(64);
        int[] left = {MOST_DIGESTED_ENTRIES};
        View.Visitor add = (key, value) -> {
            left[0] = (long) entries.size() + key.length() + value.length() > MOST_DIGESTED_BYTES ? -1 : left[0] - 1;
            if (left[0] >= 0) {
                entries.sized(key).sized(value);
            }
            return left[0] >= 0;
        };
        if (span.isOneKey()) {
            Bytes value = state.get(span.from());
            if (value != null) {
                add.visit(span.from(), value);
            }
        } else {
            state.scan(span.range(), add);
        }
        return left[0] < 0 ? null : Hash.of(entries.toBytes());
    }
}
