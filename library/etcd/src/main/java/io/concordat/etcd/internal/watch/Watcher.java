package io.concordat.etcd.internal.watch;

import io.concordat.bytes.Bytes;
import io.concordat.etcd.internal.state.KeyRange;
import io.concordat.etcd.internal.state.Place;
import io.concordat.etcd.internal.state.StoreView;
import io.concordat.etcd.internal.state.StoredEvent;
import io.concordat.etcd.internal.wire.Watch.WatchCreateRequest;
import org.jspecify.annotations.Nullable;

/** One watch of a stream. Confined to the hub's thread. */
final class Watcher {
    private static final int OVERHEAD = 400;

    final WatchStream stream;
    final long id;
    final KeyRange range;
    private final boolean wantsPrevious;
    final boolean wantsProgress;
    final boolean takesFragments;
    private final boolean puts;
    private final boolean deletes;
    /** The revision of the store, when the watcher was created. */
    final long createdAt;

    private final long compactedAtCreation;
    /** It needs no event before this revision. Unless it is behind, it has also got all up to the hub's position. */
    long next;

    /** Its events before {@link #next} that are not sent yet; null if there are none. */
    @Nullable
    Batch batch;

    boolean behind;
    boolean idle = true;

    Watcher(WatchStream stream, long id, KeyRange range, WatchCreateRequest request, StoreView view) {
        this.stream = stream;
        this.id = id;
        this.range = range;
        this.wantsPrevious = request.getPrevKv();
        this.wantsProgress = request.getProgressNotify();
        this.takesFragments = request.getFragment();
        this.puts = !request.getFiltersList().contains(WatchCreateRequest.FilterType.NOPUT);
        this.deletes = !request.getFiltersList().contains(WatchCreateRequest.FilterType.NODELETE);
        this.createdAt = view.revision();
        this.compactedAtCreation = view.figures().compacted();
        this.next = request.getStartRevision() == 0 ? createdAt + 1 : request.getStartRevision();
    }

    /** The heap that a watcher of this range is estimated to take. */
    static long cost(KeyRange range) {
        Bytes to = range.to();
        return (long) OVERHEAD + range.from().length() + (to == null ? 0 : to.length());
    }

    /** Whether it asks for events of this kind. */
    boolean wants(StoredEvent event) {
        return event.isDelete() ? deletes : puts;
    }

    /** The previous value that it gets with {@code event}, if any. */
    @Nullable
    StoredEvent previous(StoredEvent event, StoreView view) {
        long floor = Math.max(compactedAtCreation, view.figures().whole());
        // A key that one transaction deletes and creates again has no previous value.
        return wantsPrevious && event.revision() > floor && event.version() != 1
                ? view.history().get(event.key(), Place.after(event.revision() - 1))
                : null;
    }

    /** About what {@code event} takes in its message. */
    int bytesOf(StoredEvent event, StoreView view) {
        StoredEvent previous = previous(event, view);
        return event.encoded().length()
                + (previous == null ? 0 : previous.encoded().length());
    }

    /** The first revision that it still needs. */
    long oldestNeeded() {
        return batch == null ? next : batch.first().revision();
    }
}
