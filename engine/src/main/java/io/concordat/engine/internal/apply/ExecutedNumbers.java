package io.concordat.engine.internal.apply;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.BundleResult;
import io.concordat.engine.internal.execution.RecentEntries;

/**
 * How far the most recently used sessions have come, so that only late copies of commands are taken to the applying
 * loop for their stored replies. A hint: it names no key, and a session that is missing here only costs a slot.
 * Thread-safe.
 */
final class ExecutedNumbers {
    private final RecentEntries.Table<Bytes, Long> next;

    ExecutedNumbers(RecentEntries ofNode) {
        this.next = ofNode.newTable();
    }

    /** On the applying loop. */
    void executed(BundleResult result) {
        if (result.kind() != Bundle.Kind.COMMANDS || result.error() != null) {
            return;
        }
        // Compact: a slice would keep the whole frame in memory.
        Bytes session = result.session().compact();
        next.put(session, Math.max(next.getOrDefault(session, 0L), result.firstNumber() + result.count()));
    }

    boolean cover(Bundle bundle) {
        return bundle.kind() == Bundle.Kind.COMMANDS
                && bundle.firstNumber() <= next.getOrDefault(bundle.session(), 0L) - bundle.count();
    }
}
