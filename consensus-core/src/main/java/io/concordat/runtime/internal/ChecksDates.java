package io.concordat.runtime.internal;

import org.jspecify.annotations.Nullable;

/** A protocol that compares the dates of proposals with the wall clock of its node. Called between steps. */
public interface ChecksDates {
    /** What the wall clock shows for the next step. An input without effects. */
    void wallClock(long millis);

    /** The proposal that the last step has refused for its date; null if there was none. */
    @Nullable
    Misdated misdated();

    /** {@code wallMillis} is the date that {@code primary} has proposed. */
    record Misdated(int primary, long wallMillis) {}
}
