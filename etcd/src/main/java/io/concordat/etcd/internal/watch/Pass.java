package io.concordat.etcd.internal.watch;

import io.concordat.etcd.internal.state.Place;
import io.concordat.etcd.internal.state.StoreView;
import io.concordat.etcd.internal.state.StoredEvent;
import io.concordat.etcd.internal.wire.Watch.Event;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Walks over whole revisions of the history, and collects the events of some watchers. */
final class Pass {
    static final int BYTES = 1 << 20;

    private static final int MAX_EVENTS = 4_096;
    /** One revision may delete all keys, with thousands of watchers for each. */
    private static final int MAX_COLLECTED = 1_000_000;

    final Map<Watcher, List<Event>> found = new LinkedHashMap<>();
    /** Watchers whose events did not fit. They need another pass. */
    final Set<Watcher> deferred = new HashSet<>();

    private final StoreView view;
    private final WatcherIndex watchers;
    private final boolean ofThoseBehind;
    private int scanned;
    private long bytes;
    private int collected;
    private @Nullable Event plain;
    private @Nullable Event withPrevious;

    Pass(StoreView view, WatcherIndex watchers, boolean ofThoseBehind) {
        this.view = view;
        this.watchers = watchers;
        this.ofThoseBehind = ofThoseBehind;
    }

    /** Returns the last revision that it has covered: {@code to}, or an earlier one if it has collected enough. */
    long walk(long from, long to) {
        long revision = from;
        for (; revision <= to && scanned < MAX_EVENTS && bytes < BYTES; revision++) {
            view.history().replay(revision, revision, this::offer);
        }
        return revision - 1;
    }

    private void offer(StoredEvent event) {
        scanned++;
        plain = null;
        withPrevious = null;
        watchers.forEach(event.key(), watcher -> {
            if (watcher.behind == ofThoseBehind && watcher.accepts(event) && !deferred.contains(watcher)) {
                collect(watcher, event);
            }
        });
    }

    private void collect(Watcher watcher, StoredEvent event) {
        List<Event> events = found.computeIfAbsent(watcher, key -> new ArrayList<>(2));
        long floor = Math.max(watcher.compactedAtCreation, view.figures().whole());
        events.add(watcher.wantsPrevious && event.revision() > floor ? withPrevious(event) : plain(event));
        if (++collected > MAX_COLLECTED && found.size() > 1) {
            collected -= events.size();
            found.remove(watcher);
            deferred.add(watcher);
        }
    }

    private Event plain(StoredEvent event) {
        if (plain == null) {
            Event.EventType type = event.isDelete() ? Event.EventType.DELETE : Event.EventType.PUT;
            plain = Event.newBuilder().setType(type).setKv(event.keyValue()).build();
            bytes += plain.getSerializedSize();
        }
        return plain;
    }

    private Event withPrevious(StoredEvent event) {
        if (withPrevious == null) {
            StoredEvent old = view.history().get(event.key(), Place.after(event.revision() - 1));
            withPrevious = old == null
                    ? plain(event)
                    : plain(event).toBuilder().setPrevKv(old.keyValue()).build();
            bytes += withPrevious.getPrevKv().getSerializedSize();
        }
        return withPrevious;
    }
}
