package io.concordat.net.internal.handshake;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.error.ErrorCode;
import io.concordat.error.internal.Causes;
import io.concordat.net.internal.socket.IoLoops;
import io.concordat.net.internal.trust.Endpoint;
import io.concordat.net.internal.trust.Enrolment;
import io.concordat.net.internal.trust.Hello;
import io.concordat.net.internal.trust.Hello.ConnectionRole;
import io.concordat.net.internal.trust.Hello.RejectReason;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.Lane;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.group.ChannelGroup;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.security.cert.CertificateException;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The dialling side of a connection: sends its hello first, then checks the answer. */
public final class ClientHandshake extends ChannelInboundHandlerAdapter {
    private final Endpoint endpoint;
    private final Hello ours;
    private final Result result;
    private @Nullable ScheduledFuture<?> timeout;
    private boolean decided;

    public ClientHandshake(Endpoint endpoint, Hello ours, Result result) {
        this.endpoint = endpoint;
        this.ours = ours;
        this.result = result;
    }

    /** Connects to {@code target}. Under TLS the node there must prove the key enrolled for its number. */
    void dial(IoLoops loops, ChannelGroup channels, InetSocketAddress target) {
        Enrolment enrolment = endpoint.enrolment();
        Set<Bytes> pinned = endpoint.self() == 0 ? enrolment.newestKey(ours.toNode()) : enrolment.keys(ours.toNode());
        var bootstrap = loops.client().handler(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                channels.add(channel);
                if (ours.role() == ConnectionRole.EPOCHS) {
                    endpoint.dialAnyKey(channel, ClientHandshake.this);
                } else {
                    endpoint.dial(channel, pinned, ClientHandshake.this);
                }
            }
        });
        loops.connect(bootstrap, target, cause -> refuse(explain(cause)));
    }

    /** Exactly one is called, once; {@link #accepted} on the event loop. */
    public interface Result {
        /** Puts its own handler in the place of {@code hello}. */
        void accepted(ChannelHandlerContext ctx, ClientHandshake hello, Hello theirs);

        void refused(RejectReason refusal);

        /** The host name has no address. */
        default void unresolved(RejectReason refusal) {
            refused(refusal);
        }
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        long millis = ours.role() == ConnectionRole.PEER ? Endpoint.MEMBER_HELLO_MILLIS : Endpoint.HELLO_MILLIS;
        String late = "no hello within " + millis / 1_000 + " s";
        timeout = ctx.executor()
                .schedule(
                        () -> fail(ctx, new RejectReason(ErrorCode.CONNECTION_LOST, late)),
                        millis,
                        TimeUnit.MILLISECONDS);
        // Under TLS it waits in the handler until the other side has proved the pinned key.
        Endpoint.write(ctx.channel(), ours.toFrame());
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws MalformedException {
        if (decided || !(message instanceof Frame frame)) {
            return;
        }
        if (frame.kind() == Frame.Kind.REJECT) {
            fail(ctx, RejectReason.decode(frame.header()));
            return;
        }
        Hello theirs = Hello.decode(frame);
        RejectReason refusal = check(theirs);
        if (refusal != null) {
            fail(ctx, refusal);
            return;
        }
        decide();
        result.accepted(ctx, this, theirs);
    }

    private @Nullable RejectReason check(Hello theirs) {
        RejectReason another = new RejectReason(ErrorCode.MALFORMED, "the hello answers another one");
        if (ours.role() == ConnectionRole.EPOCHS) {
            return theirs.role() == ConnectionRole.EPOCHS ? theirs.foreign(endpoint.cluster()) : another;
        }
        RejectReason mismatch = endpoint.mismatch(theirs);
        if (mismatch != null) {
            return mismatch;
        }
        if (theirs.role() != ConnectionRole.PEER || theirs.node() != ours.toNode()) {
            return new RejectReason(
                    ErrorCode.WRONG_IDENTITY,
                    "node " + ours.toNode() + " was dialled, node " + theirs.node() + " answered");
        }
        return theirs.toNode() == ours.node() && theirs.lane() == laneToDemand() ? null : another;
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        fail(ctx, new RejectReason(ErrorCode.CONNECTION_LOST, "closed before the hello"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        fail(ctx, explain(cause));
    }

    public static RejectReason explain(Throwable cause) {
        for (Throwable at = cause; at != null; at = at.getCause()) {
            if (at instanceof CertificateException) {
                return new RejectReason(ErrorCode.WRONG_IDENTITY, String.valueOf(at.getMessage()));
            }
            if (at instanceof MalformedException) {
                return new RejectReason(ErrorCode.MALFORMED, String.valueOf(at.getMessage()));
            }
        }
        return new RejectReason(ErrorCode.CONNECTION_LOST, Causes.plain(cause));
    }

    private void fail(ChannelHandlerContext ctx, RejectReason refusal) {
        Endpoint.stopReading(ctx.channel());
        ctx.close();
        refuse(refusal);
    }

    private void refuse(RejectReason refusal) {
        if (!decided) {
            decide();
            result.refused(refusal);
        }
    }

    private void decide() {
        decided = true;
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    private @Nullable Lane laneToDemand() {
        return ours.role() == ConnectionRole.PEER ? ours.lane() : Lane.CONTROL;
    }
}
