package io.concordat.client.internal.session;

import io.concordat.api.Outcome;
import io.concordat.client.internal.link.ClientContext;
import io.concordat.client.internal.link.Messages.Answer;
import io.concordat.config.Limits;
import io.concordat.error.ErrorCode;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Names the reason why the time of a session's request has run out. Confined to the loop. */
final class TimeoutCause {
    private final ClientContext context;
    private final SessionControl control;
    private final BooleanSupplier overloaded;

    /** The last request to retry later, unless something has succeeded since. */
    private Answer.@Nullable Failure lastRefusal;

    TimeoutCause(ClientContext context, SessionControl control, BooleanSupplier overloaded) {
        this.context = context;
        this.control = control;
        this.overloaded = overloaded;
    }

    void refused(Answer.Failure busy) {
        lastRefusal = busy;
    }

    void succeeded() {
        lastRefusal = null;
    }

    /** For a command that may have been executed. */
    Outcome.Unknown unknown() {
        Answer.Failure busy = lastRefusal;
        String after = busy == null ? "" : " after " + busy.code() + ": " + busy.text();
        return new Outcome.Unknown(context.errors.explain("TIMEOUT: no answer in time" + after));
    }

    /** For a request that has waited too long for other work of the group. That work need not be the caller's. */
    Outcome.Refused overload() {
        return context.errors.conditions.anyIsBehind() ? catchingUp("") : CommandWindow.OVERLOADED;
    }

    private Outcome.Refused catchingUp(String detail) {
        String why = "a member is catching up, so try again when it is ready."
                + " If it stays behind, the group is overloaded";
        return new Outcome.Refused(ErrorCode.BUSY.name(), context.errors.explain(why + detail));
    }

    /** For a request without an effect: a limit if a node has named one, else the given reason. */
    Outcome.Refused refusal(ErrorCode otherwise, String message) {
        Answer.Failure busy = lastRefusal;
        if (busy == null && overloaded.getAsBoolean()) {
            return overload();
        }
        if (busy != null && busy.error() == ErrorCode.BUSY && context.errors.conditions.anyIsBehind()) {
            return catchingUp("; the last refusal was: " + busy.text());
        }
        if (busy == null) {
            return context.errors.busy()
                    ? new Outcome.Refused(ErrorCode.BUSY.name(), context.errors.explain("the connection was refused"))
                    : new Outcome.Refused(otherwise.name(), context.errors.explain(message));
        }
        String why = busy.error() == ErrorCode.SESSION_LIMIT ? "too many sessions (SESSION_LIMIT)" : busy.text();
        if (busy.error() != ErrorCode.NO_SPACE && !control.state().isRegistered()) {
            Limits limits = context.setup.limits();
            why = "no session was opened (limits.sessions is " + limits.sessions() + ", limits.sessions-per-client is "
                    + limits.sessionsPerClient() + "): " + why;
        }
        ErrorCode code = busy.error() == ErrorCode.NO_SPACE ? ErrorCode.NO_SPACE : ErrorCode.BUSY;
        return new Outcome.Refused(code.name(), context.errors.explain(why));
    }
}
