package io.concordat.engine.internal.execution;

import io.concordat.api.Expiry;
import io.concordat.api.StateMachine;
import io.concordat.api.internal.EngineCall;
import io.concordat.bytes.Bytes;
import io.concordat.machine.internal.MachineWrapper;

/**
 * Calls {@link StateMachine#sessionEnded}. Any call may have changed a machine's own structure, and so is a gap for its
 * listeners. That would end a lambda whenever a client closes, so a machine that ignores sessions causes no such gap.
 */
final class SessionEnds {
    private SessionEnds() {}

    static void report(StateMachine machine, Bytes session, Expiry at) {
        if (ignoresSessions(MachineWrapper.innermost(machine))) {
            EngineCall.of(at).hide();
        }
        machine.sessionEnded(session, at);
    }

    private static boolean ignoresSessions(StateMachine machine) {
        try {
            return machine.getClass()
                            .getMethod("sessionEnded", Bytes.class, Expiry.class)
                            .getDeclaringClass()
                    == StateMachine.class;
        } catch (LinkageError e) {
            // Another public method names a class that is absent, as that of an optional library.
            return false;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("every machine has this method", e);
        }
    }
}
