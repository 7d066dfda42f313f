package io.concordat.jepsen.history;

import io.concordat.jepsen.history.History.MalformedHistoryException;
import io.concordat.jepsen.history.internal.Edn;
import io.concordat.jepsen.history.internal.SafeText;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One operation. A completed one took effect between its call and its return, with its result. An indeterminate one has
 * no result, and may take effect at any moment after its call, or never. Operations that certainly failed are left out.
 *
 * @param id position among the operations of its history, in order of their calls
 * @param key the object it addresses, where a history holds several; null otherwise
 * @param completed whether the result is known. In a part of a history, a completed operation may have no return yet.
 * @param argument value of the call
 * @param result value of the return; null also where a completed operation's result is unknown
 */
public record Operation(
        int id,
        long process,
        String f,
        @Nullable Object key,
        @Nullable Object argument,
        @Nullable Object result,
        boolean completed,
        Interval interval) {

    /** Position of the call among the events of the history. */
    public int called() {
        return interval.called();
    }

    /** Position of the return; {@link Interval#NEVER} for an indeterminate operation. */
    public int returned() {
        return interval.returned();
    }

    /** Whether it certainly took effect. */
    public boolean required() {
        return returned() != Interval.NEVER;
    }

    public Operation withId(int newId) {
        return new Operation(newId, process, f, key, argument, result, completed, interval);
    }

    public Operation withInterval(Interval other) {
        return new Operation(id, process, f, key, argument, result, completed, other);
    }

    /** For models: {@code value} as a number; throws when it is none. */
    public long number(@Nullable Object value) {
        if (value instanceof Long number) {
            return number;
        }
        throw malformed((value instanceof Number ? "an integer of 64 bits" : "a number") + ", not " + Edn.write(value));
    }

    /** For models: {@code value}; throws when there is none. */
    public Object present(@Nullable Object value) {
        if (value == null) {
            throw malformed("a value");
        }
        return value;
    }

    /** For models: an element of a vector; throws when there is none. */
    public @Nullable Object element(@Nullable Object value, int index) {
        if (value instanceof List<?> list && index < list.size()) {
            return list.get(index);
        }
        throw malformed("a vector of at least " + (index + 1) + ", not " + Edn.write(value));
    }

    /** For models: throws when the answer is "false", which others write for an operation that had no effect. */
    public void examineAnswer() {
        if (Boolean.FALSE.equals(result)) {
            throw malformed(":fail for what was refused, not :ok with false");
        }
    }

    public MalformedHistoryException malformed(String expected) {
        return new MalformedHistoryException(
                "operation " + SafeText.excerpt(describe()) + ": expected " + SafeText.excerpt(expected));
    }

    public MalformedHistoryException unknownTo(String model) {
        return new MalformedHistoryException("a " + model + " has no operation :" + SafeText.excerpt(f));
    }

    /** As text: {@code 3: cas [1 2] -> ok}. */
    public String describe() {
        String asked = process + ": " + f + (argument == null ? "" : " " + Edn.write(argument))
                + (key == null ? "" : " of " + Edn.write(key));
        if (!completed) {
            return asked + " -> ?";
        }
        return asked + (result == null || result.equals(argument) ? "" : " -> " + Edn.write(result));
    }

    /**
     * The time of an operation: positions in the order of events, and nanoseconds for diagrams only (-1: unknown).
     */
    public record Interval(int called, int returned, long calledNanos, long returnedNanos) {
        /** The position of a return that is missing. */
        public static final int NEVER = Integer.MAX_VALUE;

        public Interval {
            if (called >= returned) {
                throw new IllegalArgumentException("returned at " + returned + " before the call at " + called);
            }
        }

        public static Interval of(int called, int returned) {
            return new Interval(called, returned, -1, -1);
        }
    }
}
