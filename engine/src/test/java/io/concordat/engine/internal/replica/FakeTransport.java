package io.concordat.engine.internal.replica;

import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.clocks.ClockMessage;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport;
import io.concordat.transport.Transport.ClientReceiver;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.Transport.PeerReceiver;
import io.concordat.transport.internal.Envelope;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Keeps what a node sends, and hands it what a test makes up. */
public final class FakeTransport implements Transport {
    private final List<String> sent = Collections.synchronizedList(new ArrayList<>());
    private volatile @Nullable PeerReceiver peers;
    private volatile @Nullable ClientReceiver clients;
    private volatile boolean closed;
    private volatile boolean reads = true;
    private volatile java.util.function.Consumer<Frame> onSend = frame -> {};

    public PeerReceiver peers() {
        return Objects.requireNonNull(peers);
    }

    ClientReceiver clients() {
        return Objects.requireNonNull(clients);
    }

    void onSend(java.util.function.Consumer<Frame> then) {
        onSend = then;
    }

    boolean closed() {
        return closed;
    }

    /** "node:text" in the order of sending. */
    List<String> sent() {
        synchronized (sent) {
            return List.copyOf(sent);
        }
    }

    void stopReading() {
        reads = false;
    }

    @Override
    public void afterReading(Runnable task) {
        if (reads) {
            task.run();
        }
    }

    @Override
    public void start(PeerReceiver toPeers, ClientReceiver toClients) {
        peers = toPeers;
        clients = toClients;
    }

    @Override
    public void send(int node, Lane lane, Frame frame) {
        if (frame.group() == ClockMessage.GROUP) {
            return; // Readings belong to no group, and promise nothing.
        }
        try {
            sent.add(node + ":" + Envelope.parse(frame).body().toUtf8());
        } catch (MalformedException e) {
            throw new AssertionError(e);
        }
        onSend.accept(frame);
    }

    @Override
    public void close() {
        closed = true;
    }
}
