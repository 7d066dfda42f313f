package io.concordat.engine.internal.state.store;

import io.concordat.text.internal.Logs;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Reports the open views of a group's store, and warns of old ones. Thread-safe. */
public final class ViewWatch {
    private static final Logger LOG = Logs.of(ViewWatch.class);

    private volatile ViewUse use = ViewUse.NONE;

    /** It doubles with each warning, so that regular long reports do not fill the log. */
    private long warnAtSeconds = 60;

    public synchronized void sample(String group, @Nullable StoreState store, long nowNanos) {
        use = store == null ? ViewUse.NONE : store.sampleViews(nowNanos);
        long seconds = TimeUnit.NANOSECONDS.toSeconds(use.oldestNanos());
        if (seconds >= warnAtSeconds) {
            warnAtSeconds = 2 * seconds;
            LOG.warn(
                    "group {}: a frozen view of the durable store has kept deleted and replaced data on the disk for"
                            + " {} s (open views: {}). Close each view after its use:"
                            + " try (View view = store.freezeLastBatch()) { ... }",
                    group,
                    seconds,
                    use.open());
        }
    }

    public ViewUse use() {
        return use;
    }
}
