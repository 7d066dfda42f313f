package io.concordat.pbft.internal;

import io.concordat.bytes.Bytes;
import io.concordat.pbft.PbftMessage.Forward;
import io.concordat.protocol.Message;
import io.concordat.transport.Transport.Lane;
import java.util.List;

/**
 * A FORWARD whose envelope names the first slot that its sender has not executed. The primary can then tell that the
 * bundle has crossed its own decision on the way. Sent from engine revision 4 on.
 */
public record NumberedForward(Forward forward, long index) implements Message {
    /** Ordering a smaller bundle twice costs too little to fill a link. */
    public static final int LEAST_BYTES = 16 << 10;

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
