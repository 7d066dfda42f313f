package io.concordat.engine.internal.execution;

import io.concordat.api.Changes;
import io.concordat.api.Changes.Change;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.feed.ChangeFeed;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Collects what listeners get of the batch that is executed. Without a receiver it keeps nothing. */
final class ChangeRecorder {
    private final List<Change> changes = new ArrayList<>();
    private @Nullable ChangeFeed feed;
    private boolean unlisted;
    private final List<Change> published = new ArrayList<>();
    private @Nullable Consumer<Change> inspector;

    void publishTo(ChangeFeed to) {
        feed = to;
    }

    void reportPublishedTo(Consumer<Change> to) {
        inspector = to;
    }

    /** Whether {@link #addUnlisted} would tell anything new. */
    boolean asksForUnlisted() {
        return feed != null && !unlisted;
    }

    void add(Bytes command, Bytes reply) {
        if (feed != null) {
            // The command is never changed, but the reply may be a slice of an array that the machine uses again.
            changes.add(new Change(command, reply.compact()));
        }
    }

    /** A change that the machine has published itself, and that is therefore not in the log. */
    void addPublished(Change change) {
        add(change.command().compact(), change.reply());
        if (inspector != null) {
            published.add(change);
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
        if (inspector != null) {
            published.forEach(inspector);
        }
        clear();
    }

    void clear() {
        changes.clear();
        published.clear();
        unlisted = false;
    }
}
