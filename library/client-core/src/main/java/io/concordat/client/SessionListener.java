package io.concordat.client;

import io.concordat.bytes.Bytes;

/**
 * The name in the first release.
 *
 * @deprecated use {@code io.concordat.client.ClientSession.Listener}
 */
@Deprecated
public interface SessionListener extends ClientSession.Listener {
    SessionListener NONE = new SessionListener() {
        @Override
        public void event(long number, Bytes event) {}

        @Override
        public void lost(String code) {}
    };
}
