package io.concordat.api.internal;

import io.concordat.api.KeyedState;
import io.concordat.api.KeyedStore;
import io.concordat.api.View;

/** The state of a {@link KeyedStore}, which knows where its batches end. */
public interface BatchedState extends KeyedState {
    /** See {@link KeyedStore#freezeLastBatch}. */
    View freezeLastBatch();
}
