package io.concordat.engine.internal.order.peers;

import io.concordat.crypto.Signer;
import io.concordat.engine.internal.loops.SerialExecutor;
import io.concordat.protocol.Message;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.internal.Envelope;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The messages of one group on their way to the transport. A message is held until the write that it depends on is
 * synced. Others overtake it meanwhile, so that a heartbeat never waits for a sync. It is signed only afterwards,
 * because a shared signature would vouch for its promise in the frames of other messages. Thread-safe.
 */
final class PeerOutbox {
    private final Transport transport;
    private final Executor pool;
    private final SharedSeals seals;
    private final ConcurrentMap<Connection, SerialExecutor> queues = new ConcurrentHashMap<>();
    private final TreeMap<Long, List<Outgoing>> held = new TreeMap<>(); // under this
    private long durable; // under this
    private volatile boolean stopped;

    /**
     * The sender of messages: a replica, or the engine.
     *
     * @param sharesSignatures whether the messages of one step are signed together
     * @param active false once its unsent messages must be dropped
     */
    record Origin(@Nullable Signer signer, boolean sharesSignatures, BooleanSupplier active) {}

    record Outgoing(Origin origin, Envelope.Route route, Message message, long afterSeq) {
        @Nullable
        Signer signer() {
            return message.signed() ? origin.signer() : null;
        }
    }

    private record Connection(int node, Lane lane) {}

    PeerOutbox(Transport transport, Executor pool, SharedSeals seals) {
        this.transport = transport;
        this.pool = pool;
        this.seals = seals;
    }

    void send(List<Outgoing> messages) {
        List<Outgoing> free = new ArrayList<>(messages.size());
        synchronized (this) {
            for (Outgoing out : messages) {
                if (out.afterSeq() <= durable) {
                    free.add(out);
                } else if (!stopped) {
                    held.computeIfAbsent(out.afterSeq(), write -> new ArrayList<>())
                            .add(out);
                }
            }
        }
        release(free);
    }

    /** This write and all before it are synced. */
    void durable(long ioSeq) {
        List<Outgoing> free = new ArrayList<>();
        synchronized (this) {
            durable = ioSeq;
            Map<Long, List<Outgoing>> synced = held.headMap(ioSeq, true);
            synced.values().forEach(free::addAll);
            synced.clear();
        }
        release(free);
    }

    /** Drops everything that waits, and sends nothing more. */
    synchronized void stop() {
        stopped = true;
        held.clear();
    }

    private void release(List<Outgoing> free) {
        free.removeIf(this::isDropped);
        // All of them join a seal before a connection can close it.
        List<Supplier<Frame>> frames = new ArrayList<>(free.size());
        free.forEach(out -> frames.add(seal(out)));
        for (int i = 0; i < free.size(); i++) {
            enqueue(free.get(i), frames.get(i));
        }
    }

    private boolean isDropped(Outgoing out) {
        return stopped || !out.origin().active().getAsBoolean();
    }

    private Supplier<Frame> seal(Outgoing out) {
        Signer signer = out.signer();
        return signer != null && out.origin().sharesSignatures()
                ? seals.add(out.route(), out.message(), signer)
                : () -> Envelope.seal(out.route(), out.message(), signer);
    }

    private void enqueue(Outgoing out, Supplier<Frame> sealed) {
        Connection to = new Connection(out.route().receiver(), out.message().lane());
        Runnable send = () -> {
            Frame frame = sealed.get();
            if (!isDropped(out)) {
                transport.send(to.node(), to.lane(), frame);
            }
        };
        SerialExecutor queue = queues.computeIfAbsent(to, this::newQueue);
        if (out.signer() == null) {
            queue.executeHereWhenIdle(send);
        } else {
            queue.execute(send);
        }
    }

    /** The I/O thread has to be woken for the frame anyway: signed there, it costs no second wake-up. */
    private SerialExecutor newQueue(Connection to) {
        return new SerialExecutor(task -> transport.prepare(to.node(), to.lane(), pool, task), pool);
    }
}
