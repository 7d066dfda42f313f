package io.concordat.engine.internal.order.intake;

import io.concordat.batch.Bundle;
import io.concordat.batch.LogEntry;
import io.concordat.batch.internal.RunNotice;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a leader proposes its {@link RunNotice}. Nothing follows the notice until it is executed, because a
 * change of view may drop one slot and keep the next. Confined to the loop.
 */
public final class RunAnnouncement {
    private final AtomicBoolean announced;
    private final boolean needed;
    private final LongFunction<Bundle> notices;
    private long attempts;
    private @Nullable Bundle notice;
    /** Where the notice that is under way has entered the log; 0 if none is. */
    private long index;

    /**
     * @param announced outlasts the epochs of the group
     * @param needed whether the group has outboxes, and a revision that knows the notice
     * @param notices signs the notice of an attempt
     */
    public RunAnnouncement(AtomicBoolean announced, boolean needed, LongFunction<Bundle> notices) {
        this.announced = announced;
        this.needed = needed;
        this.notices = notices;
    }

    boolean isDue() {
        return needed && !announced.get();
    }

    boolean isUnderWay() {
        return index > 0;
    }

    Bundle nextNotice() {
        notice = notices.apply(++attempts);
        return notice;
    }

    /** {@code accepted}: its index, or 0 if the protocol has refused it. */
    void proposed(long accepted) {
        index = accepted;
    }

    /** As {@link PendingBundles#applied}. If the notice is not among the {@code entries}, another one follows. */
    public void applied(long through, List<LogEntry> entries) {
        Bundle own = notice;
        if (own == null) {
            return;
        }
        boolean executed = entries.stream()
                .flatMap(entry -> entry.batch().bundles().stream())
                .anyMatch(bundle -> RunNotice.is(bundle) && bundle.digest().equals(own.digest()));
        if (executed) {
            announced.set(true);
        }
        if (executed || through >= index) {
            notice = null;
            index = 0;
        }
    }

    /** A later leader may drop the notice without filling its place. */
    public void roleChanged() {
        index = 0;
    }
}
