package io.concordat.change.internal;

import io.concordat.api.Outcome;
import io.concordat.error.ErrorCode;

/** How members and clients answer a call to a group that was removed. */
public final class RemovedGroup {
    /** No code of its own can be added, and this one is not retried. */
    public static final ErrorCode CODE = ErrorCode.USAGE;

    private RemovedGroup() {}

    /** {@code name} is empty if it is not known any more. */
    public static String message(String name) {
        return "the group " + (name.isEmpty() ? "" : "'" + name + "' ")
                + "was removed. A later group with its name is another one: get that by its name again";
    }

    public static Outcome.Refused refusal(String name) {
        return new Outcome.Refused(CODE.name(), message(name));
    }
}
