package io.concordat.client;

import io.concordat.change.Configuration;
import io.concordat.change.internal.UpgradeRisks;
import java.util.List;

/**
 * What an upgrade would do now, by the reports of all voters.
 *
 * @param present the configuration in force
 * @param upgraded the same with the newest engine revision and versions that all voters have
 * @param heldBack a sentence for each newer revision or version that only some voters have
 */
public record UpgradePlan(Configuration present, Configuration upgraded, List<String> heldBack) {
    public UpgradePlan {
        heldBack = List.copyOf(heldBack);
    }

    /** Whether the upgrade would activate a newer revision or version. */
    public boolean activates() {
        return !upgraded.equals(present);
    }

    /**
     * A warning for each purely numeric version that would fall, because it is hosted before a lower one, and for a
     * rule of the new engine revision that programs may have to prepare for.
     */
    public List<String> warnings() {
        return UpgradeRisks.between(present, upgraded);
    }
}
