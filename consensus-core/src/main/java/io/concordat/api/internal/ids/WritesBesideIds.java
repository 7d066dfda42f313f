package io.concordat.api.internal.ids;

import io.concordat.api.internal.EngineCall;
import io.concordat.api.internal.Mistake;

/**
 * Detects a command that has a request id, but also changes the keyed state outside an action that stores the id. Each
 * repeat could make that change again. First executions are checked too, so that a test needs no repeat to show it.
 * Confined to the thread that calls the machine.
 */
public final class WritesBesideIds {
    private static final Mistake MISTAKE = new Mistake(
            "A command with a request id has changed the state outside its action, so each repeat could make that"
                    + " change again. Declare the id with the handler, as docs/use/ids-and-outbox.md shows.",
            Mistake.Kind.MINOR);

    private boolean hasId;
    private long atBegin;
    private long inActions;

    public void begin(EngineCall call) {
        hasId = false;
        atBegin = call.writes();
        inActions = 0;
    }

    /** Pass the result to {@link #leave} when the action has stored its id. Actions may be nested. */
    public long enter(EngineCall call) {
        hasId = true;
        return call.writes() - inActions;
    }

    public void leave(EngineCall call, long entered) {
        inActions = call.writes() - entered;
    }

    public void repeated() {
        hasId = true;
    }

    public void end(EngineCall call) {
        if (hasId && call.writes() - atBegin > inActions) {
            call.misused(MISTAKE);
        }
    }
}
