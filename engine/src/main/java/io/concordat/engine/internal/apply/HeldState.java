package io.concordat.engine.internal.apply;

import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.execution.GroupMachine;
import io.concordat.engine.internal.execution.MachineFailure;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The state that the applying loop of one replica owns. Only the volatile fields are for other threads. */
final class HeldState {
    /** Null while the state is being replaced, and after the replica has left its epoch. */
    @Nullable
    GroupMachine machine;

    /** The last index executed. */
    volatile long applied;
    /** While the state is saved for a stop, a slow call is part of the saving, which has its own deadline. */
    volatile boolean saving;
    /** Why the state was not saved; null if it was. Any thread. */
    final CompletableFuture<@Nullable String> saveError = new CompletableFuture<>();

    /** Never called while a state is being replaced: both happen on the applying loop. */
    GroupMachine machine() {
        GroupMachine here = machine;
        if (here == null) {
            throw new IllegalStateException("the state is being replaced");
        }
        return here;
    }

    /** Null when the user's machine fails, which is logged. */
    @Nullable
    FrozenGroup freeze() {
        try {
            return machine().freeze();
        } catch (MachineFailure e) {
            return null;
        }
    }
}
