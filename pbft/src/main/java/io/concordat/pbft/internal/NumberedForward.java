package io.concordat.pbft.internal;

import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.pbft.PbftMessage.Forward;
import io.concordat.protocol.Message;
import io.concordat.transport.Transport.Lane;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A FORWARD whose envelope names the first slot that its sender has not executed. The primary can then tell that the
 * bundle has crossed its own decision on the way. Sent from engine revision 4 on.
 */
public record NumberedForward(Forward forward, long index) implements Message {
    /** The bundle of a FORWARD with or without a slot; null for any other message. */
    public static @Nullable Bundle bundleOf(Message message) {
        Message plain = message instanceof NumberedForward numbered ? numbered.forward() : message;
        return plain instanceof Forward forward ? forward.bundle() : null;
    }

    @Override
    public int kind() {
        return forward.kind();
    }

    @Override
    public long term() {
        return forward.term();
    }

    @Override
    public Lane lane() {
        return forward.lane();
    }

    @Override
    public boolean signed() {
        return forward.signed();
    }

    @Override
    public Bytes body() {
        return forward.body();
    }

    @Override
    public List<Bytes> payload() {
        return forward.payload();
    }
}
