package io.concordat.engine.internal.order.intake;

import io.concordat.bytes.Bytes;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientConnection;

/** The sender of a bundle that a member makes itself. It watches the state, so it needs no answer. */
public record OwnConnection(Bytes clientKey) implements ClientConnection {
    @Override
    public boolean admin() {
        return false;
    }

    @Override
    public void send(Frame frame) {}

    @Override
    public void close(String reason) {}

    @Override
    public void pause() {}

    @Override
    public void resume() {}
}
