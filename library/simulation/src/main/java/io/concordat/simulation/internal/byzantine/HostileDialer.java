package io.concordat.simulation.internal.byzantine;

import io.concordat.crypto.Signer;
import io.concordat.simulation.ByzantineBehaviour.Scope;
import io.concordat.simulation.internal.byzantine.MessageFields.BundleContents;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientDialer;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.LongSupplier;

/**
 * The connections of an enrolled client that changes any field of what it sends, and signs it again with its own key.
 * See {@link FrameAttacks}.
 */
public final class HostileDialer implements ClientDialer {
    private final ClientDialer correct;
    private final LongSupplier now;
    private final FieldAttacks attacks;
    private final FrameAttacks frames;

    public HostileDialer(ClientDialer correct, Signer key, LongSupplier now, Scope scope) {
        this.correct = correct;
        this.now = now;
        this.attacks = new FieldAttacks(scope);
        attacks.state("client");
        this.frames = new FrameAttacks(
                attacks,
                FrameAttacks.REQUESTS,
                (record, changed) -> record instanceof BundleContents bundle ? bundle.sealed(key, changed) : record);
    }

    /** The fields that it can change. */
    public static SortedSet<String> fields() {
        return FrameAttacks.fields(FrameAttacks.REQUESTS);
    }

    /** How often each field was changed. */
    public SortedMap<String, SortedMap<String, Long>> changedFields() {
        return attacks.counts();
    }

    @Override
    public void dial(int node, Listener listener) {
        correct.dial(node, new Listener() {
            @Override
            public void opened(Link link) {
                listener.opened(new HostileLink(node, link));
            }

            @Override
            public void received(Frame frame) {
                listener.received(frame);
            }

            @Override
            public void closed(String code, String message) {
                listener.closed(code, message);
            }
        });
    }

    @Override
    public void close() {
        correct.close();
    }

    private final class HostileLink implements Link {
        private final int node;
        private final Link link;

        HostileLink(int node, Link link) {
            this.node = node;
            this.link = link;
        }

        @Override
        public void send(Frame frame) {
            frames.instead(frame, node, now.getAsLong()).forEach(link::send);
        }

        @Override
        public boolean inTransit() {
            return link.inTransit();
        }

        @Override
        public void close() {
            link.close();
        }
    }
}
