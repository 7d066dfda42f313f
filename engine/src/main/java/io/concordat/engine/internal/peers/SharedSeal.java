package io.concordat.engine.internal.peers;

import io.concordat.crypto.Envelope;
import io.concordat.crypto.Signer;
import io.concordat.protocol.Message;
import io.concordat.transport.Frame;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Messages that share one signature, such as the entries for all followers. The first connection that needs its frame
 * signs for all. Filled on the loop before any frame is asked for; frames may be asked for on any thread.
 */
final class SharedSeal {
    private final Signer signer;
    private final List<Envelope.Route> routes = new ArrayList<>();
    private final List<Message> messages = new ArrayList<>();
    private List<Frame> frames = List.of();

    SharedSeal(Signer signer) {
        this.signer = signer;
    }

    synchronized boolean isFull() {
        return routes.size() == Envelope.MOST_TOGETHER;
    }

    synchronized Supplier<Frame> add(Envelope.Route route, Message message) {
        int position = routes.size();
        routes.add(route);
        messages.add(message);
        return () -> frame(position);
    }

    private synchronized Frame frame(int position) {
        if (frames.isEmpty()) {
            frames = routes.size() == 1
                    ? List.of(Envelope.seal(routes.get(0), messages.get(0), signer))
                    : Envelope.sealTogether(routes, messages, signer);
        }
        return frames.get(position);
    }
}
