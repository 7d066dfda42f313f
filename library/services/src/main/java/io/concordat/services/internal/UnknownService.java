package io.concordat.services.internal;

import org.jspecify.annotations.Nullable;

/** The wording of the reply to a request for a service that the group lacks. Replies are part of the state. */
public record UnknownService(String beforeName, String withoutName) {
    public static final UnknownService PRESENT =
            new UnknownService(", but the request begins with ", "no name of a service");

    /** {@code wanted}: null if the request names no service. */
    public String text(String mounted, @Nullable String wanted) {
        return "the group mounts " + mounted + beforeName + (wanted == null ? withoutName : "\"" + wanted + "\"");
    }
}
