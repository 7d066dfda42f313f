package io.concordat.engine.internal.state.store;

import io.concordat.api.KeyRange;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A snapshot of a store. Scans read pages, so no lock or iterator is held while a visitor runs. Thread-safe. */
final class PagedView implements View {
    /** Pages begin small, because many visitors stop early. */
    static final int FIRST_PAGE = 8;

    private final SharedSnapshot snapshot;
    private final FailureLatch latch;
    private final Cleaner.Cleanable release;
    private final boolean scansOutlastClose;
    private volatile boolean closed;

    /** The only user of its snapshot. Close it exactly once: that frees the snapshot even if a visitor hangs. */
    PagedView(SharedSnapshot snapshot, FailureLatch latch) {
        this.snapshot = snapshot;
        this.latch = latch;
        this.release = snapshot::release;
        this.scansOutlastClose = false;
    }

    /** {@code releaseOf} gives the action that ends this view's use of the snapshot. */
    PagedView(SharedSnapshot snapshot, FailureLatch latch, Function<View, Cleaner.Cleanable> releaseOf) {
        this.snapshot = snapshot;
        this.latch = latch;
        this.scansOutlastClose = true;
        this.release = releaseOf.apply(this);
    }

    /** A refusal is the reader's mistake. It must not reach the latch, which would stop the member. */
    private void beginRead() {
        try {
            if (closed || !snapshot.retain()) {
                throw new IllegalStateException(
                        "this view of the store is closed: let each reader freeze and close a view of its own");
            }
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        beginRead();
        try {
            return latch.reading(() -> Optional.ofNullable(snapshot.entries.get(key)))
                    .orElse(null);
        } finally {
            snapshot.release();
        }
    }

    private List<Map.Entry<Bytes, Bytes>> page(KeyRange range) {
        Bytes end = range.end();
        if (end != null && end.compareTo(range.start()) <= 0) {
            return List.of();
        }
        if (!snapshot.retain()) {
            throw new IllegalStateException("this view of the store was closed during a scan");
        }
        try {
            return latch.reading(() -> snapshot.entries.page(range));
        } finally {
            snapshot.release();
        }
    }

    @Override
    public void scan(Bytes prefix, Bytes from, Visitor visitor) {
        scan(KeyRange.prefix(prefix).from(from), visitor);
    }

    @Override
    public void scan(KeyRange range, Visitor visitor) {
        if (!scansOutlastClose) {
            visitPages(range, visitor);
            return;
        }
        beginRead();
        try {
            visitPages(range, visitor);
        } finally {
            snapshot.release();
        }
    }

    private void visitPages(KeyRange range, Visitor visitor) {
        KeyRange rest = range;
        long wanted = FIRST_PAGE;
        while (rest.limit() > 0) {
            List<Map.Entry<Bytes, Bytes>> page = page(rest.limit(wanted));
            if (page.isEmpty()) {
                return;
            }
            for (Map.Entry<Bytes, Bytes> entry : page) {
                if (!visitor.visit(entry.getKey(), entry.getValue())) {
                    return;
                }
            }
            Bytes last = page.get(page.size() - 1).getKey();
            rest = (rest.isReversed() ? rest.before(last) : rest.after(last)).limit(rest.limit() - page.size());
            wanted = 4L * page.size();
        }
    }

    @Override
    public void close() {
        closed = true;
        release.clean();
    }
}
