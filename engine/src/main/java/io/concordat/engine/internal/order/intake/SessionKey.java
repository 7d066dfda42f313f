package io.concordat.engine.internal.order.intake;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;

/**
 * A session id with the key of the client that uses it. Only execution checks who owns a session. Until then
 * another client that names it must neither get its replies nor block it.
 */
public record SessionKey(Bytes session, Bytes clientKey) {
    public static SessionKey of(Bundle bundle) {
        return new SessionKey(bundle.session(), bundle.clientKey());
    }

    /** For longer use than the bundle: a slice would keep the whole frame in memory. */
    SessionKey compact() {
        return new SessionKey(session.compact(), clientKey.compact());
    }
}
