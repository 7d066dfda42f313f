package io.concordat.engine.internal.execution;

import io.concordat.api.KeyedState;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.state.MerkleState;

/** The state of a group that no log has led to. A {@link Restoration} makes it the beginning of a cluster. */
public final class InitialState {
    private final MerkleState state = new MerkleState();

    public InitialState() {
        state.becomeTree();
        // A snapshot has an index above 0.
        state.put(GroupFacts.KEY, GroupFacts.NONE.after(1, 0, Hash.ZERO).encode());
    }

    /** What the group's machine will find when it is opened. */
    public KeyedState ofMachine() {
        return state.scoped(MachineOpener.SCOPE);
    }

    public FrozenGroup freeze() {
        return new FrozenGroup(1, 0, state.freeze(), null);
    }
}
