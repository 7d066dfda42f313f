package io.concordat.runtime.internal;

/**
 * Assertions that are active in production. A violation is a bug of Concordat, and the replica must stop.
 *
 * <p>Two kinds of work can be undone, so a violation there ends only that work. Timers and indexes run within a call of
 * the machine, on a state that the program may have wrapped. And an upgrade that is being prepared is refused.
 */
public final class Invariant {
    private Invariant() {}

    public static void check(boolean holds, String what) {
        if (!holds) {
            throw new Violation(what);
        }
    }

    /** As {@link #check(boolean, String)}. The text is formatted only on failure, and the numbers are not boxed. */
    public static void check(boolean holds, String what, long first, long second) {
        if (!holds) {
            throw new Violation(what.formatted(first, second));
        }
    }

    /** Thrown for a violation. Do not catch it and continue. */
    public static final class Violation extends AssertionError {
        private static final long serialVersionUID = 1L;

        public Violation(String what) {
            super(what);
        }
    }
}
