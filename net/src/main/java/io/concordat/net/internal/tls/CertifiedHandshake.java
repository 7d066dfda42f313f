package io.concordat.net.internal.tls;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.error.internal.Advice;
import io.concordat.error.internal.UnexpectedKey;
import io.concordat.net.internal.frame.FrameCodec.FrameDecoder;
import io.concordat.net.internal.frame.FrameCodec.FrameEncoder;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.transport.Frame;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.PendingWriteQueue;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.AttributeKey;
import java.nio.channels.ClosedChannelException;
import java.security.cert.CertificateException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Completes TLS at a side that has authorities. A certificate of an authority does not say which enrolled key is at
 * the other end, so each side sends a {@link KeyProof} as its first frame, the accepting side first. Until then, the
 * handlers behind this one send nothing, and do not learn that TLS is complete.
 */
public final class CertifiedHandshake extends ChannelDuplexHandler {
    private static final AttributeKey<CertifiedHandshake> OF_CHANNEL =
            AttributeKey.valueOf(CertifiedHandshake.class, "handshake");

    private final Ed25519Key own;
    private final @Nullable Set<Bytes> expected;
    private final CertificateChoice choice;
    private final SslHandler tls;
    private final KeyExchangeTap tap = new KeyExchangeTap();
    private final PendingWriteQueue held;
    private @Nullable Bytes binding;
    private volatile boolean secured;
    private volatile boolean agreed;
    private volatile @Nullable Bytes proven;

    /** Add it after {@code tls} and the decoder of frames. {@code expected}: null for any key. */
    public CertifiedHandshake(
            Channel channel, SslHandler tls, CertificateChoice choice, Ed25519Key own, @Nullable Set<Bytes> expected) {
        this.own = own;
        this.expected = expected;
        this.choice = choice;
        this.tls = tls;
        this.held = new PendingWriteQueue(channel);
    }

    /** Empty at a side without authorities. */
    public static Optional<CertifiedHandshake> of(Channel channel) {
        return channel.hasAttr(OF_CHANNEL)
                ? Optional.ofNullable(channel.attr(OF_CHANNEL).get())
                : Optional.empty();
    }

    /** Whether both sides have authorities. Otherwise TLS itself has proved the enrolled keys. */
    public boolean agreed() {
        return agreed;
    }

    /** Whether the handshake of TLS has succeeded. */
    public boolean secured() {
        return secured;
    }

    public boolean hasCertificate() {
        return choice.shown();
    }

    public Optional<Bytes> provenKey() {
        return Optional.ofNullable(proven);
    }

    public Bytes ownKey() {
        return own.publicKey();
    }

    /** Why the accepting side refuses; null if it does not. {@code member}: whether the other side comes as one. */
    public @Nullable String refusal(boolean member) {
        return choice.refusal(agreed(), member);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        ctx.channel().attr(OF_CHANNEL).set(this);
        ctx.pipeline().addBefore(ctx.pipeline().context(tls).name(), null, tap);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
            afterTls(ctx);
        } else {
            ctx.fireUserEventTriggered(event);
        }
    }

    private void afterTls(ChannelHandlerContext ctx) {
        if (secured) {
            return;
        }
        agreed = CertificateChoice.PROTOCOL.equals(tls.engine().getApplicationProtocol());
        secured = true;
        ctx.pipeline().remove(tap);
        if (!agreed()) {
            complete(ctx);
            return;
        }
        try {
            Bytes ofConnection = tap.binding(dials());
            binding = ofConnection;
            if (!dials()) {
                prove(ctx, ofConnection);
            }
        } catch (SSLException e) {
            ctx.fireExceptionCaught(e);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        // Netty does not promise that its event precedes the first bytes.
        afterTls(ctx);
        if (!agreed()) {
            ctx.fireChannelRead(message);
            return;
        }
        try {
            Bytes ofConnection = binding;
            if (ofConnection == null || !(message instanceof Frame frame)) {
                throw new MalformedException("no proof can be checked on this connection");
            }
            proven = checked(KeyProof.decode(frame), ofConnection);
            if (dials()) {
                prove(ctx, ofConnection);
            }
            complete(ctx);
        } catch (MalformedException | CertificateException e) {
            ctx.pipeline().get(FrameDecoder.class).end();
            ctx.fireExceptionCaught(e);
        }
    }

    private Bytes checked(KeyProof proof, Bytes ofConnection) throws CertificateException {
        if (!proof.holds(!dials(), ofConnection)) {
            throw new CertificateException(Advice.with(
                    "the proof of its key was not made for this connection",
                    "If a proxy terminates TLS, let it pass TCP through."));
        }
        if (expected != null && !expected.contains(proof.key())) {
            throw new CertificateException(UnexpectedKey.message(expected, proof.key()));
        }
        return proof.key();
    }

    private void prove(ChannelHandlerContext ctx, Bytes ofConnection) {
        Frame proof = KeyProof.of(own, dials(), ofConnection).toFrame();
        Future<?> unused = ctx.writeAndFlush(FrameEncoder.encode(ctx.alloc(), proof));
    }

    private boolean dials() {
        return tls.engine().getUseClientMode();
    }

    private void complete(ChannelHandlerContext ctx) {
        ctx.pipeline().remove(this);
        Future<?> unused = held.removeAndWriteAll();
        ctx.flush();
        ctx.fireUserEventTriggered(SslHandshakeCompletionEvent.SUCCESS);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        held.add(message, promise);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        held.removeAndFailAll(new ClosedChannelException());
        ctx.fireChannelInactive();
    }
}
