package io.concordat.pbft;

import io.concordat.batch.Bundle;
import io.concordat.batch.internal.StaleBundles;
import io.concordat.batch.internal.Work;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The requests of one client key that wait at a backup. Its sessions take turns, as they do at the primary. */
final class RequestsOfKey {
    /** In the order of their turns. No queue is empty. */
    private final Map<Bytes, Map<Hash, Bundle>> sessions = new LinkedHashMap<>();

    void add(Bundle bundle) {
        sessions.computeIfAbsent(bundle.session().compact(), session -> new LinkedHashMap<>())
                .put(bundle.digest(), bundle);
    }

    boolean isEmpty() {
        return sessions.isEmpty();
    }

    void remove(Bundle bundle) {
        Map<Hash, Bundle> queue = sessions.get(bundle.session());
        if (queue != null && queue.remove(bundle.digest()) != null && queue.isEmpty()) {
            sessions.remove(bundle.session());
        }
    }

    /** Removes the commands of a session whose results its client has acknowledged. */
    void dropStale(Bytes session, long acknowledged, Consumer<Hash> dropped) {
        sessions.computeIfPresent(session, (same, queue) -> {
            for (Iterator<Bundle> all = queue.values().iterator(); all.hasNext(); ) {
                Bundle waiting = all.next();
                if (StaleBundles.isStale(waiting, acknowledged)) {
                    all.remove();
                    dropped.accept(waiting.digest());
                }
            }
            return queue.isEmpty() ? null : queue;
        });
    }

    void hadTurn(Bytes session) {
        Map<Hash, Bundle> queue = sessions.remove(session);
        if (queue != null) {
            sessions.put(session.compact(), queue);
        }
    }

    /** Valid until the next change. */
    Turns turns(Work limit) {
        return new Turns(limit);
    }

    /** Goes through the requests in the order of their turns, up to a limit that only the first one may exceed. */
    final class Turns {
        private final Iterator<Map<Hash, Bundle>> first = sessions.values().iterator();
        private final Deque<Iterator<Bundle>> again = new ArrayDeque<>();
        private final Work limit;
        private Work taken = Work.NONE;

        private Turns(Work limit) {
            this.limit = limit;
        }

        /** Null at the end. */
        @Nullable
        Bundle next() {
            Iterator<Bundle> session = first.hasNext() ? first.next().values().iterator() : again.pollFirst();
            if (session == null) {
                return null;
            }
            Bundle bundle = session.next();
            if (session.hasNext()) {
                again.addLast(session);
            }
            boolean oldest = taken.equals(Work.NONE);
            taken = taken.plus(Work.of(bundle));
            return oldest || taken.fits(limit) ? bundle : null;
        }
    }
}
