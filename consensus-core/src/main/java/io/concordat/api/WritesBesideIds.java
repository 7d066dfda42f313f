package io.concordat.api;

import io.concordat.api.internal.EngineCall;
import io.concordat.api.internal.Mistake;
import io.concordat.api.internal.WatchedState;
import org.jspecify.annotations.Nullable;

/**
 * Detects a command that has a request id, but also changes the state outside the id's action. Each repeat would make
 * that change again. It is reported at the first execution, so that no caller has a reply yet, and any test shows it.
 * Confined to the thread that calls the machine.
 */
final class WritesBesideIds {
    private static final Mistake MISTAKE = new Mistake(
            "A command with a request id has changed the state outside its action, so each repeat would make that"
                    + " change again. Move all changes into the action that you pass to once, onceFor or oncePer.",
            false);

    /** Null while the present command has used no id. */
    private @Nullable KeyedState state;

    private long atBegin;
    private long inActions;

    void begin(EngineCall call) {
        state = null;
        atBegin = call.writes();
        inActions = 0;
    }

    /** The command uses an id in {@code ofIds}. Pass the result to {@link #leave}. Actions may be nested. */
    long enter(EngineCall call, KeyedState ofIds) {
        state = ofIds;
        return call.writes() - inActions;
    }

    void leave(EngineCall call, long entered) {
        inActions = call.writes() - entered;
    }

    void end(EngineCall call) {
        if (state != null && call.writes() - atBegin > inActions) {
            WatchedState.report(state, MISTAKE);
        }
    }
}
