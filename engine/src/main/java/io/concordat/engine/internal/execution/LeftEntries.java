package io.concordat.engine.internal.execution;

import io.concordat.api.KeyRange;
import io.concordat.api.View;
import io.concordat.bytes.Bytes;
import java.util.SortedSet;

/** Warns of entries in the keyed state that a machine may expect in its store. Nothing moves them but its commands. */
final class LeftEntries {
    private static final String CURE =
            " Move them by commands: see \"Move an existing state\" in docs/use/durable-state.md.";

    private LeftEntries() {}

    /**
     * Called when a machine with a store has opened.
     *
     * @param scopes those that it has opened in the store
     * @param storeIsNew whether the group has run without a store so far
     */
    static void warn(MachineCalls calls, View keyed, SortedSet<Bytes> scopes, boolean storeIsNew) {
        long others = storeIsNew ? keyed.count(KeyRange.all()) : 0;
        for (Bytes scope : scopes) {
            long left = keyed.count(KeyRange.prefix(scope));
            others -= left;
            if (left > 0) {
                calls.warn(left + " entries of " + name(scope)
                        + " stay behind in the heap. The machine has opened that name in"
                        + " its durable store, where it does not see them." + CURE);
            }
        }
        if (others > 0) {
            calls.warn("The durable store begins empty, and " + others + " entries stay behind in the heap, which is"
                    + " a mistake if the machine now looks for them in the store." + CURE);
        }
    }

    /** The scopes of maps and timers are a length and a name. */
    private static String name(Bytes scope) {
        return scope.length() > 1 && (scope.get(0) & 0x7f) == scope.length() - 1
                ? "'" + scope.slice(1, scope.length() - 1).toUtf8() + "'"
                : "the scope " + scope.toHex();
    }
}
