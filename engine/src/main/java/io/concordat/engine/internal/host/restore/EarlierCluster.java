package io.concordat.engine.internal.host.restore;

import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.RestoreFloor;

/** The cluster that a restore or a recovery has replaced. No member of its successor has its entries. */
public final class EarlierCluster {
    public static final String ADVICE = "A recovery has kept the old log and history in before-recovery-ID, in the"
            + " directory of the recovered member: inspect that, or recover a copy of it.";

    private EarlierCluster() {}

    public static boolean had(long index, EpochHistory successor) {
        Configuration known = successor.configuration();
        return known != null && index < RestoreFloor.of(known.settings());
    }
}
