package io.concordat.engine.internal.execution;

import io.concordat.api.internal.WatchedState.TimerUse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds timers that a machine sets, but never asks for their deadline. They are told apart by name, because a later
 * version may make those of its superclass again. It reads no state, and decides no result. Thread-safe.
 */
final class IgnoredTimers {
    private static final int MAX_NAMES = 100;

    private final Set<String> seen = new HashSet<>();
    private final List<String> unasked = new ArrayList<>();

    synchronized void used(String name, TimerUse use) {
        if (seen.size() < MAX_NAMES && seen.add(name)) {
            unasked.add(name);
        }
        if (use == TimerUse.ASKED) {
            unasked.remove(name);
        }
    }

    /** Call it when the machine's {@code nextDeadline} has returned. */
    synchronized void report(Consumer<String> warn) {
        for (String name : unasked) {
            warn.accept("The timers '" + name + "' are set, but the machine's nextDeadline() has not asked them, so"
                    + " they do not trigger expire(). Return their nextDeadline() there; a deployed machine needs a"
                    + " new version for that. See docs/use/state-machines.md#timers.");
        }
        unasked.clear();
    }
}
