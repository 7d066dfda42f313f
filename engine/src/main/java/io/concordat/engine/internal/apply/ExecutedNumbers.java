package io.concordat.engine.internal.apply;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.BundleResult;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * How far the most recently used sessions have come, so that only late copies of commands are taken to the applying
 * loop for their stored replies. A hint: it names no key, and a session that is missing here only costs a slot.
 * Thread-safe.
 */
final class ExecutedNumbers {
    private static final int SESSIONS = 4_096;

    private final Map<Bytes, Long> next = new LinkedHashMap<>(16, 0.75f, true);

    synchronized void executed(BundleResult result) {
        if (result.kind() != Bundle.Kind.COMMANDS || result.error() != null) {
            return;
        }
        // Compact: a slice would keep the whole frame in memory.
        next.merge(result.session().compact(), result.firstNumber() + result.count(), Math::max);
        if (next.size() > SESSIONS) {
            next.remove(next.keySet().iterator().next());
        }
    }

    synchronized boolean cover(Bundle bundle) {
        return bundle.kind() == Bundle.Kind.COMMANDS
                && bundle.firstNumber() <= next.getOrDefault(bundle.session(), 0L) - bundle.count();
    }
}
