package io.concordat.net.internal.handshake;

import java.io.IOException;

/** The other side has another secret, or none. It has not proved who it is. */
public final class GuestRefused extends IOException {
    private static final long serialVersionUID = 1L;

    public GuestRefused(String reason) {
        super(reason);
    }
}
