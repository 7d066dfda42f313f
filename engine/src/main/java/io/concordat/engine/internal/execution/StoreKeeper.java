package io.concordat.engine.internal.execution;

import io.concordat.api.DurableStore;
import io.concordat.api.DurableStore.Summary;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Keeps the checkpoints of a machine's durable store in step with the snapshots of its group. Blocks. */
public interface StoreKeeper {
    /** For a state that belongs to no member. */
    StoreKeeper NONE = new StoreKeeper() {
        @Override
        public void open(DurableStore store, long index, @Nullable Summary state) throws IOException {
            throw new IOException("a machine with a durable store runs only at a member");
        }

        @Override
        public void save(long index, Summary state) {
            throw new IllegalStateException("no store is open");
        }
    };

    /** Brings {@code store} to the state at {@code index}. Null: no batch was executed on a store, so it is empty. */
    void open(DurableStore store, long index, @Nullable Summary state) throws IOException;

    /** Saves the working state, for the snapshot at {@code index}. Durable when it returns. */
    void save(long index, Summary state) throws IOException;

    /** The working state has this summary, after a batch or when a machine opens. Does not block. */
    default void reached(Summary state) {}

    /** As {@link io.concordat.api.StateMachine#durableStore}. */
    interface Finder {
        @Nullable
        DurableStore find() throws IOException;
    }

    /** The machine's store, which belongs to this group from now on; null if it has none. */
    default @Nullable DurableStore claim(Finder machine) throws IOException {
        return machine.find();
    }
}
