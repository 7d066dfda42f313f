package io.concordat.engine.internal.execution;

import io.concordat.api.KeyRange;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import io.concordat.machine.internal.MergedView;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A view under private writes, in which an empty value is a removal. Each read reaches the view, and its limits. */
record Overlay(View base, NavigableMap<Bytes, Optional<Bytes>> writes) implements View {
    /** A call may use several threads. */
    Overlay(View base) {
        this(base, new ConcurrentSkipListMap<>());
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        Bytes stored = base.get(key);
        Optional<Bytes> written = writes.get(key);
        return written == null ? stored : written.orElse(null);
    }

    @Override
    public void scan(Bytes prefix, Bytes from, Visitor visitor) {
        scan(KeyRange.prefix(prefix).from(from), visitor);
    }

    @Override
    public void scan(KeyRange range, Visitor visitor) {
        NavigableMap<Bytes, Optional<Bytes>> unvisited = copyOf(range);
        if (unvisited.isEmpty()) {
            base.scan(range, visitor);
            return;
        }
        long[] left = {range.limit()};
        Consumer<NavigableMap<Bytes, Optional<Bytes>>> visitAll = entries -> {
            while (left[0] > 0 && !entries.isEmpty()) {
                Map.Entry<Bytes, Optional<Bytes>> next = entries.pollFirstEntry();
                if (next.getValue().isPresent()) {
                    left[0] = visitor.visit(next.getKey(), next.getValue().get()) ? left[0] - 1 : 0;
                }
            }
        };
        base.scan(MergedView.withoutLimit(range), (key, value) -> {
            unvisited.putIfAbsent(key, Optional.of(value));
            visitAll.accept(unvisited.headMap(key, true));
            return left[0] > 0;
        });
        visitAll.accept(unvisited);
    }

    @Override
    public long count(KeyRange range) {
        return copyOf(range).isEmpty() ? base.count(range) : View.super.count(range);
    }

    /** The writes within the range, in its order. */
    private NavigableMap<Bytes, Optional<Bytes>> copyOf(KeyRange range) {
        Bytes end = range.end();
        NavigableMap<Bytes, Optional<Bytes>> part = new TreeMap<>();
        if (end == null) {
            part.putAll(writes.tailMap(range.start()));
        } else if (range.start().compareTo(end) < 0) {
            part.putAll(writes.subMap(range.start(), end));
        }
        return range.isReversed() ? part.descendingMap() : part;
    }
}
