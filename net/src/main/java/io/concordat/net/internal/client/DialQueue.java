package io.concordat.net.internal.client;

import io.concordat.net.internal.handshake.ClientHandshake;
import io.concordat.net.internal.trust.Hello;
import io.concordat.net.internal.trust.Hello.RejectReason;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Bounds the handshakes that a dialer has in flight to one node. Hundreds at once share the processor, so all of them
 * reach their timeout and begin again. One after the other they all succeed. Thread-safe.
 */
public final class DialQueue {
    static final int IN_FLIGHT = 8;

    private final Consumer<ClientHandshake.Result> dial;
    private final Deque<ClientHandshake.Result> waiting = new ArrayDeque<>();
    private int inFlight;

    public DialQueue(Consumer<ClientHandshake.Result> dial) {
        this.dial = dial;
    }

    public void add(ClientHandshake.Result result) {
        synchronized (this) {
            if (inFlight == IN_FLIGHT) {
                waiting.addLast(result);
                return;
            }
            inFlight++;
        }
        begin(result);
    }

    private void begin(ClientHandshake.Result result) {
        dial.accept(new ClientHandshake.Result() {
            @Override
            public void accepted(ChannelHandlerContext ctx, ClientHandshake hello, Hello theirs) {
                beginNext();
                result.accepted(ctx, hello, theirs);
            }

            @Override
            public void refused(RejectReason refusal) {
                refuseWaiting(refusal);
                result.refused(refusal);
            }
        });
    }

    private void beginNext() {
        ClientHandshake.Result next;
        synchronized (this) {
            next = waiting.pollFirst();
            if (next == null) {
                inFlight--;
                return;
            }
        }
        begin(next);
    }

    /** They have the same key and address. So the queue of a node that does not answer cannot grow. */
    private void refuseWaiting(RejectReason refusal) {
        List<ClientHandshake.Result> refused;
        synchronized (this) {
            inFlight--;
            refused = List.copyOf(waiting);
            waiting.clear();
        }
        refused.forEach(result -> result.refused(refusal));
    }
}
