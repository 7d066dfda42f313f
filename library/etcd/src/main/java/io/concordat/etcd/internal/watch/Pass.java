package io.concordat.etcd.internal.watch;

import io.concordat.etcd.internal.state.History.Placed;
import io.concordat.etcd.internal.state.Place;
import io.concordat.etcd.internal.state.StoreView;
import java.util.ArrayList;
import java.util.List;

/** Walks over whole revisions of the history, and adds their events to the batches of some watchers. */
final class Pass {
    /** After so many, the hub turns to other streams. */
    private static final int MAX_EVENTS = 4_096;

    /** The watchers that had no batch before. */
    final List<Watcher> begun = new ArrayList<>();

    private final StoreView view;
    private final WatcherIndex watchers;
    private final boolean ofThoseBehind;
    private int scanned;

    Pass(StoreView view, WatcherIndex watchers, boolean ofThoseBehind) {
        this.view = view;
        this.watchers = watchers;
        this.ofThoseBehind = ofThoseBehind;
    }

    /** Returns the last revision that it has covered: {@code to}, or an earlier one if it has read enough. */
    long walk(long from, long to) {
        long revision = from;
        for (; revision <= to && scanned < MAX_EVENTS; revision++) {
            view.history().replay(new Place(revision, 0), revision).forEach(this::offer);
        }
        return revision - 1;
    }

    private void offer(Placed found) {
        scanned++;
        Place place = found.place();
        watchers.forEach(found.event().key(), watcher -> {
            if (watcher.behind != ofThoseBehind || place.revision() < watcher.next || !watcher.wants(found.event())) {
                return;
            }
            Batch batch = watcher.batch;
            if (batch == null) {
                batch = new Batch();
                watcher.batch = batch;
                begun.add(watcher);
            }
            if (place.revision() == batch.lastRevision() || !batch.isFull()) {
                // A watcher that keeps up gets one revision at a time, whatever its size.
                batch.add(place, ofThoseBehind ? watcher.bytesOf(found.event(), view) : 0);
            }
        });
    }
}
