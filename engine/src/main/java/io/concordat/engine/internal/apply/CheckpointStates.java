package io.concordat.engine.internal.apply;

import io.concordat.engine.internal.execution.FrozenGroup;
import io.concordat.engine.internal.health.StateStanding;
import io.concordat.engine.internal.health.Trust.Replay;
import io.concordat.engine.internal.health.Trust.Use;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Hands over the states for a protocol's checkpoints, and says which may be signed. Confined to the applying loop. */
public final class CheckpointStates {
    private final StateStanding standing;
    /** The postponed calls of {@link #reached} during a replay that is yet to be compared. */
    private final List<Runnable> held = new ArrayList<>();
    /** The last checkpoint of a rewritten state. The group may not reach a later one without this signature. */
    private long withheldAt;

    private Receiver withheld = (state, signable) -> {};

    /** Gets null if the state could not be frozen. After a repair it may be called again. */
    public interface Receiver {
        void accept(@Nullable FrozenGroup state, boolean signable);
    }

    CheckpointStates(StateStanding standing) {
        this.standing = standing;
    }

    void reached(@Nullable FrozenGroup state, Receiver receiver) {
        if (state != null && standing.replay() == Replay.RUNNING) {
            held.add(() -> reached(state, receiver));
            return;
        }
        if (state != null && standing.replay() == Replay.REWRITTEN) {
            withheldAt = state.index();
            withheld = receiver;
        }
        receiver.accept(state, standing.allows(Use.SIGN));
    }

    void replayEnded() {
        held.forEach(Runnable::run);
        held.clear();
    }

    void replaced() {
        held.clear();
    }

    /** A repair passes {@code index} again. */
    void repeated(long index, Supplier<@Nullable FrozenGroup> state) {
        if (index == withheldAt) {
            standing.require(Use.SIGN);
            withheldAt = 0;
            withheld.accept(state.get(), true);
        }
    }
}
