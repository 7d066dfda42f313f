package io.concordat.net.internal.guest;

import io.concordat.bytes.MalformedException;
import io.concordat.net.internal.handshake.GuestService;
import io.concordat.net.internal.trust.Endpoint;
import io.concordat.net.internal.trust.Hello.RejectReason;
import io.concordat.net.internal.trust.WireCounters;
import io.concordat.text.internal.Logs;
import io.concordat.transport.Frame;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.Future;
import org.slf4j.Logger;

/** An accepted connection of a node that has no cluster yet, and so serves only guests. */
public final class GuestHandshake extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = Logs.of(GuestHandshake.class);

    private final GuestService service;
    private final WireCounters counters;

    public GuestHandshake(GuestService service, WireCounters counters) {
        this.service = service;
        this.counters = counters;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws MalformedException {
        Endpoint.stopReading(ctx.channel());
        if (!(message instanceof Frame frame) || frame.kind() != Frame.Kind.ADMIN) {
            // A member that runs already. It dials again.
            Future<?> unused = ctx.close();
            return;
        }
        RejectReason refusal = service.serve(ctx.channel(), frame);
        if (refusal != null) {
            if (counters.mayLog()) {
                LOG.warn("refused {}: {}", ctx.channel().remoteAddress(), refusal);
            }
            Endpoint.writeAndClose(ctx.channel(), refusal.toFrame());
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        LOG.debug("closing {}: {}", ctx.channel().remoteAddress(), cause.toString());
        Endpoint.stopReading(ctx.channel());
        Future<?> unused = ctx.close();
    }
}
