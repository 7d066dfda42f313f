package io.concordat.jepsen.model;

import io.concordat.jepsen.history.History.MalformedHistoryException;
import io.concordat.jepsen.history.Operation;
import org.jspecify.annotations.Nullable;

/**
 * A sequential specification of an object. Write your own: only {@link #initial} and {@link #step} are needed, the rest
 * makes checking faster. All methods must be pure and may be called from several threads.
 *
 * @param <S> states: immutable, with equals and hashCode by value
 */
public interface Model<S> {
    S initial();

    /**
     * The state after {@code operation} takes effect in {@code state}; null when it cannot, or when its result
     * contradicts the state. An indeterminate operation ({@code !operation.completed()}) has no result.
     */
    @Nullable
    S step(S state, Operation operation);

    /**
     * Called once for each operation before a history is checked. Throws {@link MalformedHistoryException} when the
     * answer has a form that the model would misread.
     */
    default void examine(Operation operation) {}

    /** The object that an operation addresses, may be null. Operations of different objects are checked separately. */
    default @Nullable Object part(Operation operation) {
        return operation.key();
    }

    /** Whether the operation never changes any state. */
    default boolean readOnly(Operation operation) {
        return false;
    }

    /**
     * Equal for operations that change every state in the same way, where both are possible. Indeterminate operations
     * with equal effects are counted instead of enumerated. Null: like no other operation.
     */
    default @Nullable Object effect(Operation operation) {
        return null;
    }

    /**
     * Equal for states that {@link #covers} can compare. A state that another one covers need not be searched; by
     * default only equal states cover each other.
     */
    default Object shape(S state) {
        return state;
    }

    /** For two states of one shape: whether all that is possible from {@code other} is possible from {@code state}. */
    default boolean covers(S state, S other) {
        return true;
    }

    /**
     * Whether {@code pending} can never take effect any more once {@code state} was reached: the search gives that
     * state up.
     */
    default boolean hopeless(S state, Operation pending) {
        return false;
    }

    /** As text. */
    default String describe(S state) {
        return String.valueOf(state);
    }
}
