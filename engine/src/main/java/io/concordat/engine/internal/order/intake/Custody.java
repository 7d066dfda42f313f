package io.concordat.engine.internal.order.intake;

import io.concordat.batch.Bundle;
import io.concordat.engine.internal.order.intake.WaitingClients.Entry;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.Effect;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Who holds the bundles that are not decided yet, and so what becomes of them when this replica cannot propose them.
 * Confined to the loop. Each {@code intake} is the protocol's last report.
 */
interface Custody {
    ClientFrames.Refusal NO_SPACE = new ClientFrames.Refusal(ErrorCode.NO_SPACE, "free space is below disk.reserve");

    /** Null if this replica takes the bundle. */
    ClientFrames.@Nullable Refusal refusal(Bundle bundle, Effect.Intake intake);

    /** After the inputs of a replica that does not lead. */
    default void follow(long now) {}

    /** The protocol takes no proposals for lack of space. Within a step. */
    default void groupLacksSpace() {}

    /** The free space of this node has fallen below the reserve, or there is room again. */
    default void diskSpace(boolean full) {}

    /** The protocol has refused the proposal of these bundles. Within a step. */
    void notProposed(List<Entry> entries, Effect.Intake intake);

    /** Returns the intake that holds in the new role. Within a step. */
    Effect.Intake roleChanged(Effect.RoleChanged before, Effect.Intake intake);

    /** Not within a step. */
    default void snapshotInstalled() {}

    /** Whether the other members learn of a commit only from the leader's next message. */
    boolean leaderAnnouncesCommits();
}
