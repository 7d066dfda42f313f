package io.concordat.api.internal;

import io.concordat.api.KeyedState;
import io.concordat.api.View;
import io.concordat.api.internal.ScopedView.ScopedState;
import io.concordat.bytes.Bytes;

/** The result of {@link KeyedState#readOnly}. */
public final class ReadOnlyState extends ScopedView implements KeyedState {
    private static final String REFUSAL = "a view is read-only: submit a command to change the state";

    private final View view;

    public ReadOnlyState(View view) {
        super(view, Bytes.EMPTY);
        this.view = view;
    }

    @Override
    public void put(Bytes key, Bytes value) {
        throw new IllegalStateException(REFUSAL);
    }

    @Override
    public boolean remove(Bytes key) {
        throw new IllegalStateException(REFUSAL);
    }

    @Override
    public View freeze() {
        return view instanceof KeyedState changing ? changing.freeze() : this;
    }

    @Override
    public KeyedState scoped(Bytes prefix) {
        return new ScopedState(this, prefix);
    }

    /** The view belongs to the caller who has frozen it. */
    @Override
    public void close() {}
}
