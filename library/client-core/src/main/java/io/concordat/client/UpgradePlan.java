package io.concordat.client;

import io.concordat.change.Configuration;
import io.concordat.change.internal.UpgradeRisks;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Advice;
import java.util.List;

/**
 * What an upgrade would do now, by the reports of all voters.
 *
 * @param present the configuration in force
 * @param upgraded the same with the newest engine revision and versions that are not held back
 * @param heldBack a sentence for each newer revision or version that only some voters have, and for each state machine
 *     that does what the newest revision refuses
 */
public record UpgradePlan(Configuration present, Configuration upgraded, List<String> heldBack) {
    public UpgradePlan {
        heldBack = List.copyOf(heldBack);
    }

    /** Throws {@link ClientException} with WRONG_VERSION if anything is held back. */
    public void requireComplete() {
        if (!heldBack.isEmpty()) {
            throw new ClientException(
                    ErrorCode.WRONG_VERSION,
                    Advice.with(
                            "the upgrade is held back, and nothing was changed: " + String.join("; ", heldBack),
                            "Restart the nodes that lack something with the new build. A machine's mistake needs a"
                                    + " corrected version, because a restart only hides it. `concordat upgrade"
                                    + " --no-strict` activates the rest, and `--force` activates a revision despite"
                                    + " a machine."));
        }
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
