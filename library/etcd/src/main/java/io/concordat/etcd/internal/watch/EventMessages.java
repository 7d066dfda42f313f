package io.concordat.etcd.internal.watch;

import io.concordat.etcd.internal.answer.Answer;
import io.concordat.etcd.internal.answer.Cursor;
import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.state.History.Placed;
import io.concordat.etcd.internal.state.Place;
import io.concordat.etcd.internal.state.Requests;
import io.concordat.etcd.internal.state.StoreView;
import io.concordat.etcd.internal.state.StoredEvent;
import io.concordat.etcd.internal.wire.Watch.Event;
import io.concordat.etcd.internal.wire.Watch.WatchResponse;
import org.jspecify.annotations.Nullable;

/** The message for one batch, or its fragments. The port reads their events from the view, on its own threads. */
final class EventMessages {
    /** Below etcd's limit of a request by more than the other fields take. */
    private static final int FRAGMENT_BYTES = Requests.MAX_BYTES - 1_024;

    private static final int BYTES_BEFORE_EVENT = 4;

    private final Watcher watcher;
    private final Batch batch;
    private final StoreView view;
    private final WatchResponse head;
    /** Where the next fragment begins; null after the last one. */
    private @Nullable Place unsent;

    EventMessages(Watcher watcher, Batch batch, StoreView view, WatchResponse head) {
        this.watcher = watcher;
        this.batch = batch;
        this.view = view;
        this.head = head;
        this.unsent = batch.first();
    }

    void sendTo(Responder out) {
        Answer whole = message(head, batch.first(), batch.count());
        if (!watcher.takesFragments || (whole.list() == null && whole.head().getSerializedSize() <= FRAGMENT_BYTES)) {
            out.send(whole);
        } else {
            out.sendAll(this::nextFragment);
        }
    }

    private @Nullable Answer nextFragment() {
        Place start = unsent;
        if (start == null) {
            return null;
        }
        Cursor<Placed> rest = from(start);
        Placed next = rest.next();
        int count = 0;
        for (long bytes = 0; next != null; next = rest.next(), count++) {
            bytes += BYTES_BEFORE_EVENT + event(next.event()).getSerializedSize();
            if (count > 0 && bytes > FRAGMENT_BYTES) {
                break;
            }
        }
        unsent = next == null ? null : next.place();
        return message(head.toBuilder().setFragment(next != null).build(), start, count);
    }

    private Answer message(WatchResponse fields, Place start, int count) {
        return Answer.listing(fields, WatchResponse.EVENTS_FIELD_NUMBER, count, () -> from(start)
                .limit(count)
                .map(each -> event(each.event())));
    }

    private Cursor<Placed> from(Place start) {
        return batch.candidates(view.history(), start)
                .map(each -> watcher.wants(each.event())
                                && watcher.range.contains(each.event().key())
                        ? each
                        : null);
    }

    private Event event(StoredEvent stored) {
        Event.Builder event = Event.newBuilder()
                .setType(stored.isDelete() ? Event.EventType.DELETE : Event.EventType.PUT)
                .setKv(stored.keyValue());
        StoredEvent previous = watcher.previous(stored, view);
        if (previous != null) {
            event.setPrevKv(previous.keyValue());
        }
        return event.build();
    }
}
