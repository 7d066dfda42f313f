package io.concordat.jepsen.internal;

import io.concordat.jepsen.history.Operation;
import io.concordat.jepsen.model.Model;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A user's model of operations whose arguments and results are {@link RecordedValue}s. */
public record CallModel<S>(S initial, BiFunction<S, Operation, @Nullable S> rule, Function<Operation, ?> object)
        implements Model<S> {
    /** The model's name in the result of a run that has none. */
    public static final String NONE = "none";

    /** Accepts every history without a search, because each operation is an object of its own. */
    public static final Model<?> ANYTHING = new Model<String>() {
        @Override
        public String initial() {
            return NONE;
        }

        @Override
        public String step(String state, Operation operation) {
            return state;
        }

        @Override
        public Object part(Operation operation) {
            return operation.id();
        }
    };

    @Override
    public @Nullable S step(S state, Operation operation) {
        try {
            return rule.apply(state, operation);
        } catch (AssertionError e) {
            // The checker also tries orders that did not happen, so a failed assertion rules out only this one.
            if (operation.result() instanceof RecordedValue reply) {
                reply.rejected(state, e);
            }
            return null;
        } catch (RuntimeException e) {
            throw new IllegalStateException(
                    "the model threw " + e + " in the state " + state + " at " + operation.describe(), e);
        }
    }

    @Override
    public @Nullable Object part(Operation operation) {
        return object.apply(operation);
    }

    /** Unanswered calls with equal requests and callers are interchangeable. */
    @Override
    public @Nullable Object effect(Operation operation) {
        RecordedValue request = request(operation);
        return operation.completed() ? null : Arrays.asList(request.caller(), request.value());
    }

    /**
     * Queries are not {@link #readOnly}: from an answer, a model may learn that a timer has run, and change its state.
     */
    public static boolean isQuery(Operation operation) {
        return operation.argument() instanceof RecordedValue request && request.query();
    }

    private static RecordedValue request(Operation operation) {
        return (RecordedValue) Objects.requireNonNull(operation.argument());
    }
}
