package io.concordat.etcd.internal.exchange;

import io.concordat.api.Outcome;
import io.concordat.error.internal.Setback;
import io.concordat.text.internal.Logs;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/**
 * Tells the operator when the cluster refuses this node's own requests for a lasting reason. The clients of the port
 * cannot correct that, and Envoy hides it by admitting the request. Thread-safe.
 */
public final class RefusalLog {
    private static final Logger LOG = Logs.of(RefusalLog.class);
    private static final long QUIET_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String service;
    private final String consequence;
    private final AtomicLong loggedAt = new AtomicLong(System.nanoTime() - QUIET_NANOS);

    public RefusalLog(String service, String consequence) {
        this.service = service;
        this.consequence = consequence;
    }

    /** Returns {@code outcome}. */
    public Outcome noted(Outcome outcome) {
        Outcome.Refused lasting = Setback.lastingIn(outcome);
        if (lasting != null && isDue()) {
            LOG.error(
                    "The cluster refuses a request of this node to the service {} ({}: {}). {} Check that the group"
                            + " mounts the service, and that the key in the node's client.toml may write {}/.",
                    service,
                    lasting.code(),
                    lasting.message(),
                    consequence,
                    service);
        }
        return outcome;
    }

    private boolean isDue() {
        long last = loggedAt.get();
        long now = System.nanoTime();
        return now - last >= QUIET_NANOS && loggedAt.compareAndSet(last, now);
    }
}
