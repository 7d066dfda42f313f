package io.concordat.pbft;

import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The length of a turn in the rotation, which is the same for all primaries. It is the agreed interval, unless that is
 * too short to make progress, as on thin links.
 *
 * <p>The measure is this replica's longest wait in the last turn of each primary. The f longest waits are ignored,
 * because Byzantine primaries may have caused them. If the next one has taken most of a turn, the length doubles. Waits
 * count, and not decisions, because a turn may decide small batches and still be too short for the oldest request.
 *
 * <p>The waits for a NEW-VIEW are judged in the same way, but much sooner. That message and the votes on it repeat
 * every slot since the last checkpoint, so on thin links the changes of view could take most of the time.
 */
final class TurnLength {
    private final PbftConfig config;
    private final Quorums quorums;
    private final SortedMap<Integer, Long> longestWaits = new TreeMap<>();
    private final SortedMap<Integer, Long> handovers = new TreeMap<>();
    private long nanos;
    private long turnsOfThisLength;

    TurnLength(PbftConfig config, Quorums quorums) {
        this.config = config;
        this.quorums = quorums;
        this.nanos = config.rotationNanos();
    }

    long nanos() {
        return nanos;
    }

    /** The length is halved only after whole cycles, so that no primary gets more long turns than another. */
    void ended(int primary, long longestWait, long waitForNewView) {
        longestWaits.put(primary, Math.min(longestWait, nanos));
        handovers.put(primary, waitForNewView < config.requestNanos() / 4 ? 0 : Math.min(waitForNewView, nanos));
        long wait = ofCorrectPrimary(longestWaits);
        long handover = ofCorrectPrimary(handovers);
        boolean cycleEnds = ++turnsOfThisLength % quorums.size() == 0;
        // A longer wait ends the view anyway: one timer for the NEW-VIEW, and one for a round.
        if ((wait >= nanos / 4 * 3 || handover >= nanos / 16) && nanos < 2 * config.longestNanos()) {
            nanos *= 2;
            turnsOfThisLength = 0;
        } else if (cycleEnds && wait < nanos / 4 && handover < nanos / 64 && nanos > config.rotationNanos()) {
            nanos /= 2;
        }
    }

    private long ofCorrectPrimary(SortedMap<Integer, Long> waits) {
        return waits.values().stream()
                .sorted(Comparator.reverseOrder())
                .skip(quorums.faults())
                .findFirst()
                .orElse(0L);
    }
}
