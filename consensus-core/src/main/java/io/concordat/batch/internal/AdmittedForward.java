package io.concordat.batch.internal;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.protocol.Message;
import io.concordat.transport.Transport.Lane;

/**
 * A leader's message to its own engine: {@code member} has forwarded a bundle, which should wait for a batch like those
 * of the leader's clients. It is never encoded. As the message of an effect it passes through any decorator of the
 * protocol, whereas decorators of earlier releases would not pass on a new method.
 */
public record AdmittedForward(int member, Bundle bundle) implements Message {
    /** No message between members has this code. */
    @Override
    public int kind() {
        return 0;
    }

    @Override
    public long term() {
        return 0;
    }

    @Override
    public long index() {
        return 0;
    }

    @Override
    public Lane lane() {
        return Lane.BULK;
    }

    @Override
    public boolean signed() {
        return false;
    }

    @Override
    public Bytes body() {
        return Bytes.EMPTY;
    }
}
