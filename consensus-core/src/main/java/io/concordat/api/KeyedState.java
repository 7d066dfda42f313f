package io.concordat.api;

import io.concordat.api.internal.ReadOnlyState;
import io.concordat.bytes.Bytes;

/**
 * A state machine's part of the replicated state: an ordered map of bytes. Use it only on the thread that calls the
 * machine; the result of {@link #freeze} can be used anywhere. The order of the writes of one call has no effect on
 * the state hash.
 */
public interface KeyedState extends View {
    /**
     * Lets any thread open a {@link StateMap} or {@link StateTimers} on a frozen view, with the same names and codecs
     * as in the machine. Writes throw {@link IllegalStateException}. It copies nothing, and never closes the view.
     */
    static KeyedState readOnly(View view) {
        return new ReadOnlyState(view);
    }

    void put(Bytes key, Bytes value);

    /** Returns whether the key existed. */
    boolean remove(Bytes key);

    /** An immutable view of the present state. It copies nothing, but completes the earlier writes of the batch. */
    View freeze();

    /** A view of the keys with this prefix. The prefix is added and removed automatically. */
    KeyedState scoped(Bytes prefix);
}
