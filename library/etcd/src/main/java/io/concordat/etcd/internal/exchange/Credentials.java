package io.concordat.etcd.internal.exchange;

import org.jspecify.annotations.Nullable;

/**
 * What a client has shown of who it is.
 *
 * @param token as it was sent, and not yet checked; null for none
 * @param certified the common name in a client certificate that TLS has verified; empty for none
 */
public record Credentials(@Nullable String token, String certified) {
    public static final Credentials NONE = new Credentials(null, "");

    @Override
    public String toString() {
        return (token == null ? "no token" : "a token") + ", certified as '" + certified + "'";
    }
}
