package io.concordat.change.internal;

import io.concordat.change.Configuration;

/**
 * Finds the usual state limit with which one creation of groups is accepted. Only the members know their heaps and
 * states, so it learns from their refusals. It tries, in this order:
 *
 * <ol>
 *   <li>the present limit;
 *   <li>an equal division of the room. Among many groups it halves the limit at least, because each new limit makes
 *       all groups hand over, and the next creations then need none;
 *   <li>if a group holds more than that, the limits in between, by bisection.
 * </ol>
 *
 * <p>Thread-safe.
 */
public final class RoomSearch {
    /** Up to so many groups, room matters more than the cost of a handover. */
    private static final int FEW = 8;

    private static final long MIB = 1 << 20;

    // In MiB; 0 while unknown.
    private long tried;
    private long tooHigh;
    private long tooLow;
    private String obstacle = "";

    /** {@code added} with the limit to try now. */
    public synchronized Configuration limited(Configuration added, int groupsBefore) {
        if (tooHigh == 0) {
            tried = (GroupLimits.usual(added.settings()).state() + MIB - 1) / MIB;
            return added;
        }
        if (tooLow > 0) {
            tried = (tooLow + tooHigh) / 2;
        } else {
            boolean many = added.groups().size() > FEW && added.revision() >= GroupLimits.REVISION;
            tried = Math.min(GroupLimits.dividedMebibytes(added, groupsBefore), many ? (tooHigh + 1) / 2 : tooHigh);
        }
        return GroupLimits.loweredTo(added, tried);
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
