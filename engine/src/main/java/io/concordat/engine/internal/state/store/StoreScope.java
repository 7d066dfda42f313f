package io.concordat.engine.internal.state.store;

import io.concordat.api.Codec;
import io.concordat.api.KeyedState;
import io.concordat.api.StateMachine;
import io.concordat.api.internal.Mistake;
import io.concordat.api.internal.Schema;
import io.concordat.api.internal.ScopedView.ScopedState;
import io.concordat.api.internal.WatchedState;
import io.concordat.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A part of a store that a machine has got outside {@code open}. A restarted member may get the same part in {@code
 * open}, so a mistake must have the same result in both.
 */
final class StoreScope extends ScopedState implements WatchedState {
    private final StoreState store;

    StoreScope(StoreState store, Bytes scope) {
        super(store, scope);
        this.store = store;
    }

    @Override
    public KeyedState scoped(Bytes prefix) {
        return new StoreScope(store, full(prefix));
    }

    @Override
    public void misused(Mistake mistake) {
        store.misused(mistake);
    }

    @Override
    public @Nullable Schema schema() {
        return store.schema();
    }

    /** Formats are checked only in {@code open}. */
    @Override
    public void mapOpened(String name, Codec<?> keys, Codec<?> values) {}

    @Override
    public KeyedState ownedBy(StateMachine service) {
        return this;
    }
}
