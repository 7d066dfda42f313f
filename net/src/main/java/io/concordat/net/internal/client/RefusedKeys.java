package io.concordat.net.internal.client;

import io.concordat.bytes.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Since when the client port has refused keys that are not enrolled. A join tries its new key until the change is in
 * force, and members enter that epoch at different times. So only a refusal that lasts needs an operator. Thread-safe.
 */
final class RefusedKeys {
    static final int MOST_KEYS = 256;
    static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Map<Bytes, Long> firstRefusals = new LinkedHashMap<>();

    /** Notes a refusal, and returns whether that key was refused long ago too. */
    synchronized boolean lasts(Bytes key, long nowNanos) {
        long since = firstRefusals.computeIfAbsent(key, first -> nowNanos);
        if (firstRefusals.size() > MOST_KEYS) {
            firstRefusals.remove(firstRefusals.keySet().iterator().next());
        }
        return nowNanos - since >= PATIENCE_NANOS;
    }
}
