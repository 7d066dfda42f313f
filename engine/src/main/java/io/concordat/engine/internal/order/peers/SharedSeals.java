package io.concordat.engine.internal.order.peers;

import io.concordat.crypto.Signer;
import io.concordat.protocol.Message;
import io.concordat.transport.Frame;
import io.concordat.transport.internal.Envelope;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the messages that wait for their connections share a signature, whatever their groups. No message waits for
 * another: the first connection that needs its frame signs for all that have gathered until then. So the busier a node
 * is, the less each message costs. Thread-safe.
 */
public final class SharedSeals {
    private @Nullable Seal open;

    /** Only for a message that may leave now: each frame of a seal carries the signature of all its messages. */
    public synchronized Supplier<Frame> add(Envelope.Route route, Message message, Signer signer) {
        Seal seal = open != null && open.takes(signer) ? open : new Seal(signer);
        open = seal;
        int position = seal.routes.size();
        seal.routes.add(route);
        seal.messages.add(message);
        return () -> seal.frame(position);
    }

    private synchronized void close(Seal seal) {
        if (open == seal) {
            open = null;
        }
    }

    /** It signs under a lock of its own, so that a replica that adds a message never waits for a signature. */
    private final class Seal {
        private final Signer signer;
        private final List<Envelope.Route> routes = new ArrayList<>();
        private final List<Message> messages = new ArrayList<>();
        private List<Frame> frames = List.of();

        Seal(Signer signer) {
            this.signer = signer;
        }

        /** The groups of a node change to its new key one by one. */
        boolean takes(Signer other) {
            return routes.size() < Envelope.MOST_TOGETHER && other.publicKey().equals(signer.publicKey());
        }

        synchronized Frame frame(int position) {
            if (frames.isEmpty()) {
                close(this);
                frames = routes.size() == 1
                        ? List.of(Envelope.seal(routes.get(0), messages.get(0), signer))
                        : Envelope.sealTogether(routes, messages, signer);
            }
            return frames.get(position);
        }
    }
}
