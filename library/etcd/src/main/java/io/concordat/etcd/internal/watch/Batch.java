package io.concordat.etcd.internal.watch;

import io.concordat.etcd.internal.answer.Cursor;
import io.concordat.etcd.internal.state.History;
import io.concordat.etcd.internal.state.History.Placed;
import io.concordat.etcd.internal.state.Place;
import io.concordat.etcd.internal.state.Requests;
import java.util.ArrayList;
import java.util.List;

/** Where the events of one message for one watcher are in the history. Its size does not grow with their number. */
final class Batch {
    /** As in etcd. */
    private static final int MAX_REVISIONS = 1_000;
    /** Well below the 4 MiB that gRPC clients accept by default. Only a single revision may exceed it. */
    private static final int MAX_BYTES = Requests.MAX_BYTES;
    /** The places of so many events are noted. More events are searched again when they are sent. */
    private static final int LISTED = 8;
    /** That search is not worth it among so many revisions for each event. */
    private static final int SPARSE = 64;

    private final List<Place> listed = new ArrayList<>(1);
    private long lastRevision;
    private int revisions;
    private int count;
    private long bytes;
    private long previousRevision;
    private int countBeforeLastRevision;

    /** If the event makes the message too long, its whole revision is left for the next batch. */
    void add(Place place, int eventBytes) {
        if (place.revision() != lastRevision) {
            revisions++;
            previousRevision = lastRevision;
            countBeforeLastRevision = count;
            lastRevision = place.revision();
        }
        if (count++ < LISTED) {
            listed.add(place);
        }
        bytes += eventBytes;
        if (bytes > MAX_BYTES && revisions > 1) {
            listed.removeIf(each -> each.revision() == lastRevision);
            lastRevision = previousRevision;
            count = countBeforeLastRevision;
        }
    }

    /** Whether it takes no further revision. A revision itself is never split. */
    boolean isFull() {
        return revisions >= MAX_REVISIONS
                || bytes > MAX_BYTES
                || (count >= LISTED && lastRevision - first().revision() > (long) SPARSE * count);
    }

    Place first() {
        return listed.get(0);
    }

    long lastRevision() {
        return lastRevision;
    }

    int count() {
        return count;
    }

    /** Its events from {@code start} on, and perhaps those of other watchers among them. */
    Cursor<Placed> candidates(History history, Place start) {
        return count > LISTED
                ? history.replay(start, lastRevision)
                : Cursor.<Place>of(listed)
                        .map(place -> place.compareTo(start) < 0 ? null : new Placed(place, history.existing(place)));
    }
}
