package io.concordat.engine.internal.execution;

import io.concordat.api.Changes;
import io.concordat.api.Changes.Change;
import io.concordat.bytes.Bytes;
import io.concordat.engine.ChangeFeed;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects what listeners get of the batch that is executed. Without a feed it keeps nothing. */
final class ChangeRecorder {
    private final List<Change> changes = new ArrayList<>();
    private @Nullable ChangeFeed feed;
    private boolean unlisted;

    void publishTo(ChangeFeed to) {
        feed = to;
    }

    /** Whether {@link #addUnlisted} would tell anything new. */
    boolean asksForUnlisted() {
        return feed != null && !unlisted;
    }

    void add(Bytes command, Bytes reply) {
        if (feed != null) {
            // A slice would keep its whole array in memory.
            changes.add(new Change(command.compact(), reply.compact()));
        }
    }

    /** The state has changed, and no {@link Change} says how. */
    void addUnlisted() {
        unlisted = true;
    }

    void publish(long index, long clusterNanos) {
        if (feed != null && (unlisted || !changes.isEmpty())) {
            feed.applied(new Changes(index, clusterNanos, changes), unlisted);
        } else if (feed != null) {
            feed.passed(index);
        }
        clear();
    }

    void clear() {
        changes.clear();
        unlisted = false;
    }
}
