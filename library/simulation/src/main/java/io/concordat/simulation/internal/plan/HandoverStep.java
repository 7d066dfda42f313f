package io.concordat.simulation.internal.plan;

import java.util.Locale;

/** Where one replica is on its way from an epoch to the next. */
public enum HandoverStep {
    /** It has the last batch of the epoch, and has sent no signature yet. */
    SIGNING,
    /** It has signed the handover, and waits for the certificate. */
    COLLECTING,
    /** The write that begins the next epoch is not synced yet. */
    SWITCHING,
    /** Its log is in the next epoch, which has committed nothing here. */
    SETTLING;

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
