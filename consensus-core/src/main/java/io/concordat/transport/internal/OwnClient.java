package io.concordat.transport.internal;

import io.concordat.transport.Transport.ClientConnection;

/** A connection from the client of the member's own process. That process has just made the signatures itself. */
public interface OwnClient extends ClientConnection {}
