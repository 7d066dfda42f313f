package io.concordat.simulation.internal.plan;

import java.util.Locale;

/** The ways in which a host is half broken for a long time, by the names that the command line uses. */
public enum GreyFault {
    /** Between one member and the others, small frames arrive and large ones do not. */
    WRONG_MTU,
    /** Every sync of one disk is slow, and none hangs. */
    WORN_DISK,
    /** A host answers nothing, not even with a reset. */
    SILENT_HOST,
    /** All that one member sends shares a small bandwidth. */
    THIN_UPLINK;

    public String word() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
