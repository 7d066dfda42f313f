package io.concordat.node.internal.local;

import io.concordat.api.StateMachine;
import io.concordat.change.GroupDefinition;
import io.concordat.change.internal.EpochHistory;
import io.concordat.node.TestCluster;
import java.io.IOException;
import java.util.function.Supplier;

/** Where a member without ports runs: alone in a program, or in a {@link TestCluster}. It outlives the member. */
interface LocalSite {
    /** What {@link #store} has kept; epoch 0 at first. */
    EpochHistory known();

    void store(EpochHistory history) throws IOException;

    /** As {@link io.concordat.engine.internal.handover.EpochHost#raiseFormat}. */
    default void raiseFormat() throws IOException {}

    default Supplier<StateMachine> watched(GroupDefinition group, Supplier<StateMachine> machines) {
        return machines;
    }

    /** Whether the member is the only one of its process, and stays so. */
    boolean alone();

    /** Called once, on a thread that may block. */
    void failed(String reason);
}
