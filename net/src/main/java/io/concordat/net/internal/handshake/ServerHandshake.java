package io.concordat.net.internal.handshake;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.error.ErrorCode;
import io.concordat.net.internal.trust.Endpoint;
import io.concordat.net.internal.trust.Enrolment;
import io.concordat.net.internal.trust.Hello;
import io.concordat.net.internal.trust.Hello.ConnectionRole;
import io.concordat.net.internal.trust.Hello.RejectReason;
import io.concordat.text.internal.Logs;
import io.concordat.transport.Frame;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.util.concurrent.ScheduledFuture;
import java.security.cert.CertificateException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The accepting side of a connection: checks the hello, then lets the port's role take over. */
public final class ServerHandshake extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = Logs.of(ServerHandshake.class);

    public static final RejectReason NOT_ENROLLED =
            new RejectReason(ErrorCode.WRONG_IDENTITY, "this key is not enrolled for this port");

    private final Endpoint endpoint;
    private final PendingHandshakes pending;
    private final PortRole role;
    private final EpochHandshake exchange;
    private final @Nullable GuestService guests;
    private @Nullable ScheduledFuture<?> timeout;
    private boolean checked;
    private boolean removedNode;
    private boolean enrolling;

    public ServerHandshake(
            Endpoint endpoint,
            PendingHandshakes pending,
            PortRole role,
            EpochHandshake exchange,
            @Nullable GuestService guests) {
        this.endpoint = endpoint;
        this.pending = pending;
        this.role = role;
        this.exchange = exchange;
        this.guests = guests;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        pending.enter(ctx.channel());
        timeout = ctx.executor()
                .schedule(
                        () -> {
                            endpoint.counters().helloTimeouts.increment();
                            ctx.close();
                        },
                        role.forNodes() ? Endpoint.MEMBER_HELLO_MILLIS : Endpoint.HELLO_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws MalformedException {
        if (checked || !(message instanceof Frame frame)) {
            return;
        }
        checked = true;
        done(ctx);
        RejectReason refusal = check(ctx, frame);
        if (refusal != null) {
            report(ctx, refusal);
            Endpoint.writeAndClose(ctx.channel(), refusal.toFrame());
        }
    }

    private void report(ChannelHandlerContext ctx, RejectReason refusal) {
        endpoint.counters().refused.increment();
        if (removedNode || (role.forNodes() && refusal.code() == ErrorCode.BUSY)) {
            // It may dial for as long as it runs, and no operator of this node can change that. BUSY means that
            // another attempt or process has the link, which logs a second process once.
            LOG.debug("refused {}: {}", ctx.channel().remoteAddress(), refusal);
        } else if (enrolling && endpoint.counters().mayLog()) {
            LOG.info(
                    "refused {}, whose key is unknown here. That is normal while a change adds the key",
                    ctx.channel().remoteAddress());
        } else if (!enrolling && endpoint.counters().mayLog()) {
            LOG.warn("refused {}: {}", ctx.channel().remoteAddress(), refusal);
        }
    }

    private @Nullable RejectReason check(ChannelHandlerContext ctx, Frame frame) throws MalformedException {
        if (frame.kind() == Frame.Kind.ADMIN && role.forNodes()) {
            return guests == null ? GuestService.NO_SECRET : guests.serve(ctx.channel(), frame);
        }
        if (frame.kind() != Frame.Kind.HELLO) {
            throw new MalformedException("expected a hello, found " + frame.kind());
        }
        RejectReason uncertified = Endpoint.uncertified(ctx.channel(), role.forNodes());
        if (uncertified != null) {
            return uncertified;
        }
        Hello theirs = Hello.decode(frame);
        Enrolment enrolment = endpoint.enrolment();
        Bytes key = endpoint.tls() ? Endpoint.provenKey(ctx.channel()).orElse(Bytes.EMPTY) : theirs.key();
        if (theirs.role() == ConnectionRole.EPOCHS) {
            return exchange(ctx, theirs, key);
        }
        if (role.forNodes() && enrolment.removed(theirs.node()) && (!endpoint.tls() || enrolment.everNode(key))) {
            removedNode = true;
            if (!enrolment.nodes().contains(theirs.node())) {
                return new RejectReason(
                        ErrorCode.WRONG_IDENTITY, "node " + theirs.node() + " was removed from the cluster");
            }
        }
        if (endpoint.tls() && !role.enrolled(key)) {
            enrolling = role.mayBeEnrolling(key);
            return NOT_ENROLLED;
        }
        RejectReason mismatch = endpoint.mismatch(theirs);
        if (mismatch != null) {
            return mismatch;
        }
        if (theirs.toNode() != endpoint.self()) {
            return new RejectReason(
                    ErrorCode.WRONG_IDENTITY, "this is node " + endpoint.self() + ", not " + theirs.toNode());
        }
        return role.admit(ctx, this, theirs, key);
    }

    /** The other side stays unknown, so its connection counts as half open until it ends. */
    private @Nullable RejectReason exchange(ChannelHandlerContext ctx, Hello theirs, Bytes key) {
        RejectReason foreign = theirs.foreign(endpoint.cluster());
        if (foreign == null) {
            Channel channel = ctx.channel();
            pending.enter(channel);
            channel.closeFuture().addListener(closed -> pending.leave(channel));
            exchange.answer(ctx, this, theirs, role.forNodes());
            role.visited(channel, theirs, key);
        }
        return foreign;
    }

    private void done(ChannelHandlerContext ctx) {
        pending.leave(ctx.channel());
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        done(ctx);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof MalformedException || cause instanceof DecoderException) {
            endpoint.counters().malformed.increment();
        } else if (cause instanceof CertificateException) {
            report(ctx, new RejectReason(ErrorCode.WRONG_IDENTITY, String.valueOf(cause.getMessage())));
        }
        LOG.debug("closing {}: {}", ctx.channel().remoteAddress(), cause.toString());
        Endpoint.stopReading(ctx.channel());
        ctx.close();
    }

    /** The purpose of a port: nodes or clients. Called on event loops. */
    public interface PortRole {
        boolean forNodes();

        /** Someone of this cluster asks for certificates. Nothing is checked yet about its number and its key. */
        default void visited(Channel channel, Hello theirs, Bytes key) {}

        /** Whether the key may use this port. */
        boolean enrolled(Bytes key);

        /** Called for each refusal of a key that is not enrolled. Returns whether a change may be about to add it. */
        default boolean mayBeEnrolling(Bytes key) {
            return false;
        }

        /**
         * Takes over a connection whose cluster, configuration, version and receiver agree: answers the hello and
         * replaces {@code handshake} by its own handler. Otherwise returns the reason.
         */
        @Nullable
        RejectReason admit(ChannelHandlerContext ctx, ServerHandshake handshake, Hello theirs, Bytes key);
    }
}
