package io.concordat.crypto;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.protocol.Message;
import io.concordat.transport.Transport.Lane;

/** The smallest protocol message: even kinds are signed. */
record Note(int kind, long term, long index, Bytes body) implements Message {
    static final Message.Codec CODEC = input -> {
        if (input.body().length() > 100) {
            throw new MalformedException("a note has at most 100 bytes");
        }
        return new Note(input.kind(), input.term(), input.index(), input.body());
    };

    @Override
    public Lane lane() {
        return Lane.CONTROL;
    }

    @Override
    public boolean signed() {
        return kind % 2 == 0;
    }
}
