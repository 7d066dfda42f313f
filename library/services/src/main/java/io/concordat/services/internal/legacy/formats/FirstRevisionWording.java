package io.concordat.services.internal.legacy.formats;

import io.concordat.api.Command;
import io.concordat.services.internal.UnknownService;

/** The replies whose wording has changed since engine revision 1. */
public final class FirstRevisionWording {
    private static final UnknownService UNKNOWN = new UnknownService(", the request says ", "no service's name");

    private FirstRevisionWording() {}

    /** The old wording for a command of an old log, otherwise the present one. */
    public static UnknownService orPresent(Command command) {
        return command.revision() == 1 ? UNKNOWN : UnknownService.PRESENT;
    }
}
