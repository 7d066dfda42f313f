package io.concordat.services.internal;

import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.error.ErrorCode;
import io.concordat.services.ServiceLink;

/** The longest name of a counter, lock or rate limit. Services refuse with a bare code, so clients add the reason. */
public record NameLimit(int bytes) {
    /** The default for a link that a user has written. */
    public static NameLimit of(ServiceLink link) {
        return new NameLimit(
                (link instanceof ClusterLink known ? known.context().limits() : Limits.DEFAULTS).nameBytes());
    }

    public boolean allows(Bytes name) {
        return !name.isEmpty() && name.length() <= bytes;
    }

    /** The message for a refusal with {@code code} of a request for {@code name}. */
    public String explain(ErrorCode code, Bytes name) {
        return code == ErrorCode.MALFORMED && !allows(name)
                ? "a name has 1 to " + bytes + " bytes (limits.name-bytes), not " + name.length()
                : code.meaning();
    }
}
