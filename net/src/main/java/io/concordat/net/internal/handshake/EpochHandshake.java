package io.concordat.net.internal.handshake;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.net.internal.frame.FrameCodec.FrameEncoder;
import io.concordat.net.internal.trust.Endpoint;
import io.concordat.net.internal.trust.Enrolment;
import io.concordat.net.internal.trust.Hello;
import io.concordat.net.internal.trust.Hello.ConnectionRole;
import io.concordat.net.internal.trust.Hello.RejectReason;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.PeerHello;
import io.concordat.transport.Transport.PeerHello.SignedStart;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A short connection between two sides that may not know each other's keys, because one has missed epochs. After the
 * hellos each side sends one frame, with the certificates that the other lacks or empty, and the connection ends.
 *
 * <p>Certificates prove themselves, so they are taken from any sender. They name keys and addresses, so they are sent
 * only to a key that an epoch has enrolled for a node, or that the newest one enrols for a client.
 */
public final class EpochHandshake {
    /** Room for a configuration, and for the part of a history that {@link EpochHistory#after} returns. */
    private static final int FRAME_BYTES = 3 * Configuration.MAX_BYTES;

    private final Endpoint endpoint;
    private final EpochInbox inbox;

    /**
     * How a visit has ended.
     *
     * @param node the number that the other side claims, and {@code epoch} its epoch; both 0 after a refusal
     * @param news whether this side has received a certificate or a configuration that it lacked
     */
    public record Outcome(int node, long epoch, boolean news, @Nullable RejectReason refusal) {}

    public EpochHandshake(Endpoint endpoint, EpochInbox inbox) {
        this.endpoint = endpoint;
        this.inbox = inbox;
    }

    /** Dials the address of {@code node}, whoever listens there. The future never fails. */
    public CompletableFuture<Outcome> visit(Connector connector, int node) {
        return visit(connector, node, SignedStart.NONE);
    }

    /** As above, for a member. Its {@code start} tells it apart from another process with the same key. */
    public CompletableFuture<Outcome> visit(Connector connector, int node, SignedStart start) {
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        connector.connect(hello(node, new PeerHello(start, SignedStart.NONE)), new ClientHandshake.Result() {
            @Override
            public void accepted(ChannelHandlerContext ctx, ClientHandshake hello, Hello theirs) {
                CompletableFuture<?> unused = exchange(ctx, hello, theirs, true)
                        .thenAccept(news -> outcome.complete(new Outcome(theirs.node(), theirs.epoch(), news, null)));
            }

            @Override
            public void refused(RejectReason refusal) {
                outcome.complete(new Outcome(0, 0, false, refusal));
            }
        });
        return outcome;
    }

    /** Takes over an accepted connection. {@code fromNodes} is false on the port for clients, which send nothing. */
    void answer(ChannelHandlerContext ctx, ChannelHandler handshake, Hello theirs, boolean fromNodes) {
        Endpoint.write(ctx.channel(), hello(theirs.node(), Hello.NO_FACTS).toFrame());
        CompletableFuture<?> unused = exchange(ctx, handshake, theirs, fromNodes);
    }

    private Hello hello(int toNode, PeerHello facts) {
        EpochHistory newest = inbox.newest();
        return endpoint.hello(ConnectionRole.EPOCHS, toNode, null, 0, facts)
                .inEpoch(newest == null ? 0 : newest.epoch());
    }

    private CompletableFuture<Boolean> exchange(
            ChannelHandlerContext ctx, ChannelHandler handshake, Hello theirs, boolean receives) {
        Channel channel = ctx.channel();
        Frame frame = Frame.of(Frame.Kind.ADMIN_REPLY, 0, Bytes.EMPTY, lacking(channel, theirs));
        Receiver receiver = new Receiver(channel.writeAndFlush(FrameEncoder.encode(channel.alloc(), frame)));
        Endpoint.establish(ctx, handshake, () -> receives ? FRAME_BYTES : Frame.FIXED_LENGTH, receiver);
        Runnable close = () -> {
            Future<?> unused = channel.close();
        };
        Future<?> timeout = channel.eventLoop().schedule(close, Endpoint.HELLO_MILLIS, TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> {
            timeout.cancel(false);
            receiver.update.complete(Bytes.EMPTY);
        });
        return receiver.update.thenCompose(
                update -> update.isEmpty() ? CompletableFuture.completedFuture(false) : inbox.offer(update));
    }

    /** In an equal epoch the other side may still lack the configuration. */
    private Bytes lacking(Channel channel, Hello theirs) {
        Enrolment enrolment = endpoint.enrolment();
        EpochHistory history = enrolment.history();
        if (endpoint.self() == 0 || history == null || history.epoch() < Math.max(1, theirs.epoch())) {
            return Bytes.EMPTY;
        }
        boolean entitled = !endpoint.tls()
                || Endpoint.provenKey(channel)
                        .filter(key -> enrolment.everNode(key) || enrolment.client(key))
                        .isPresent();
        return entitled ? history.after(theirs.epoch()).encode() : Bytes.EMPTY;
    }

    private final class Receiver extends ChannelInboundHandlerAdapter {
        private final CompletableFuture<Bytes> update = new CompletableFuture<>();
        private final ChannelFuture sent;

        Receiver(ChannelFuture sent) {
            this.sent = sent;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) throws MalformedException {
            if (!(message instanceof Frame frame) || frame.kind() != Frame.Kind.ADMIN_REPLY) {
                throw new MalformedException("expected certificates");
            }
            Endpoint.stopReading(ctx.channel());
            update.complete(frame.joinedPayload());
            sent.addListener(ChannelFutureListener.CLOSE);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            if (cause instanceof MalformedException || cause instanceof DecoderException) {
                endpoint.counters().malformed.increment();
            }
            Endpoint.stopReading(ctx.channel());
            Future<?> unused = ctx.close();
        }
    }
}
