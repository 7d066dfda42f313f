package io.concordat.engine.internal.store;

import io.concordat.api.KeyRange;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import java.lang.ref.Cleaner;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A snapshot of a store. Scans read pages, so no lock or iterator is held while a visitor runs. Thread-safe. */
final class PagedView implements View, AutoCloseable {
    /** Pages begin small, because many visitors stop early. */
    private static final int FIRST_PAGE = 8;

    private final EntrySource source;
    private final FailureLatch latch;

    /** Starts its thread only in a program that freezes a store. */
    private static final class Unreachable {
        static final Cleaner CLEANER = Cleaner.create();
    }

    PagedView(EntrySource source, FailureLatch latch) {
        this.source = source;
        this.latch = latch;
    }

    /** For a view that a program keeps: {@link View} has no method to close it. */
    View closedWhenUnreachable() {
        Unreachable.CLEANER.register(this, source::close);
        return this;
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        try {
            return latch.reading(() -> Optional.ofNullable(source.get(key))).orElse(null);
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    private List<Map.Entry<Bytes, Bytes>> page(KeyRange range) {
        Bytes end = range.end();
        if (end != null && end.compareTo(range.start()) <= 0) {
            return List.of();
        }
        try {
            return latch.reading(() -> source.page(range));
        } finally {
            Reference.reachabilityFence(this);
        }
    }

    @Override
    public void scan(Bytes prefix, Bytes from, Visitor visitor) {
        scan(KeyRange.prefix(prefix).from(from), visitor);
    }

    @Override
    public void scan(KeyRange range, Visitor visitor) {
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
        source.close();
    }
}
