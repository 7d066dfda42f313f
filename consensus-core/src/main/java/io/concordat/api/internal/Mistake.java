package io.concordat.api.internal;

import io.concordat.text.internal.Logs;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A use of the state that would give a wrong result.
 *
 * @param text names the cause and the cure
 * @param ofTextBound one engine revision has refused only this kind
 */
public record Mistake(String text, boolean ofTextBound) {
    private static final int MOST_WARNINGS = 100;
    private static final Set<String> LOGGED = ConcurrentHashMap.newKeySet();

    /** Where no engine runs the call, as on a reader's thread. */
    void logOnce() {
        if (LOGGED.size() < MOST_WARNINGS && LOGGED.add(text)) {
            Logs.of(Mistake.class).warn(text);
        }
    }
}
