package io.concordat.api;

import io.concordat.bytes.Bytes;

/** The result of a command. */
public sealed interface Outcome {
    /** It was executed once, with this reply. */
    record Reply(Bytes bytes) implements Outcome {}

    /** This call was not executed and never will be. An earlier call with the same command may be. */
    record Refused(String code, String message) implements Outcome {}

    /** It may have been executed, or may still be: there was no answer in time. */
    record Unknown(String message) implements Outcome {}

    /** Returns the reply; throws {@link OutcomeException} if there is none. */
    default Bytes orThrow() {
        if (this instanceof Reply reply) {
            return reply.bytes();
        }
        throw new OutcomeException(this);
    }
}
