package io.concordat.simulation.internal.robustness;

import io.concordat.simulation.SimulationResult.Violation;
import java.time.Duration;
import java.util.List;

/**
 * What the correct clients got while a fault lasted.
 *
 * @param perSecond the replies to all of them
 * @param percent that rate as a percentage of their replies per second before the fault
 * @param worstClientPercent the same for the client that has lost the most
 * @param failures commands that were refused, or whose outcome is unknown
 * @param views that have ended, in the group with the most
 * @param unplannedViews the same, without the turns of the rotation
 * @param peerBytes the most memory that a faulty member has occupied at a correct one
 * @param violations the violations of the simulator's invariants
 */
public record ServiceLevel(
        double perSecond,
        double percent,
        double worstClientPercent,
        Duration longestWait,
        long failures,
        long views,
        long unplannedViews,
        long peerBytes,
        List<Violation> violations) {}
