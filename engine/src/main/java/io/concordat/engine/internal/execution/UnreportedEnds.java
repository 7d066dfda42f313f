package io.concordat.engine.internal.execution;

import io.concordat.api.KeyRange;
import io.concordat.api.KeyedState;
import io.concordat.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The ended sessions whose {@code sessionEnded} waits for a date. The session itself cannot wait, because its client
 * or an administrator may have ended it. Each is one entry of the group's state: the bytes 0 and 'w', and its id.
 */
final class UnreportedEnds {
    private static final Bytes PREFIX = Bytes.wrap(new byte[] {0, 'w'});
    /** It decides the replicated state, so no release may change it. */
    private static final int MOST_PER_BATCH = 1_000;

    private final KeyedState ids;
    /** Spares each batch a search. It stays true until the state is found empty between two batches. */
    private boolean possible = true;

    UnreportedEnds(KeyedState state) {
        this.ids = state.scoped(PREFIX);
    }

    void add(Bytes session) {
        possible = true;
        ids.put(session, Bytes.EMPTY);
    }

    /** Not within a batch, which may be undone. */
    boolean any() {
        possible = possible && ids.first(KeyRange.all()) != null;
        return possible;
    }

    /** In a batch with a date. */
    void report(Consumer<Bytes> sessionEnded) {
        if (possible) {
            List<Bytes> due = new ArrayList<>();
            ids.scan(KeyRange.all().limit(MOST_PER_BATCH), (id, nothing) -> due.add(id));
            due.forEach(ids::remove);
            due.forEach(sessionEnded);
        }
    }
}
