package io.concordat.memory.internal.legacy;

import io.concordat.change.Configuration;
import io.concordat.change.internal.GroupLimits;
import io.concordat.config.Settings;
import io.concordat.memory.internal.HeapDemand;
import io.concordat.memory.internal.KeyShare;

/**
 * Finds the usual state limit with which one creation of groups is accepted. Old members reveal their heaps and
 * states only in refusals, so it learns from those. It tries, in this order:
 *
 * <ol>
 *   <li>the present limit;
 *   <li>an equal division of the present limits. It never halves them, because it cannot see who would be left full;
 *   <li>if a group holds more than that, the limits in between, by bisection.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class RoomSearch {

    private static final long MIB = 1 << 20;

    // In MiB; 0 while unknown.
    private long tried;
    private long tooHigh;
    private long tooLow;
    private String obstacle = "";

    /** The settings of {@code added}, with the limit to try now. */
    public synchronized Settings limited(Configuration present, Configuration added) {
        if (tooHigh == 0) {
            tried = (GroupLimits.usual(added.settings()).state() + MIB - 1) / MIB;
            return added.settings();
        }
        if (tooLow > 0) {
            tried = (tooLow + tooHigh) / 2;
        } else {
            long divided =
                    HeapDemand.of(added).stateWithin(HeapDemand.of(present).bytes());
            tried = Math.min(Math.max(1, divided / MIB), tooHigh);
        }
        return KeyShare.withStateLowered(added, tried * MIB);
    }

    /** Whether another limit may succeed after a refusal. Members of all releases use the words that it looks for. */
    public synchronized boolean continuesAfter(String refusal) {
        boolean first = tooHigh == 0;
        if (refusal.contains("jvm.heap")) {
            tooHigh = tried;
            obstacle = tooLow > 0 ? obstacle : refusal;
            return (first && tried > 0) || (tooLow > 0 && tooHigh - tooLow > 1);
        }
        obstacle = refusal;
        tooLow = tried;
        return refusal.contains("would be limited to") && tooHigh - tooLow > 1;
    }

    /** The refusal that explains best why the search has ended. */
    public synchronized String obstacle() {
        return obstacle;
    }
}
