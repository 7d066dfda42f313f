package io.concordat.net.internal.socket;

import io.concordat.platform.internal.DescriptorBudget;
import io.concordat.platform.internal.DescriptorBudget.Port;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * The handler of a listening socket: it closes connections for which there is no descriptor to spare. It runs on the
 * accepting thread, because connections that wait for a busy I/O thread hold descriptors too.
 */
public final class AcceptGate extends ChannelInboundHandlerAdapter {
    private final DescriptorBudget budget;
    private final Port port;

    public AcceptGate(DescriptorBudget budget, Port port) {
        this.budget = budget;
        this.port = port;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        Channel channel = (Channel) accepted;
        // A loop that is stopping would refuse the channel, with a warning in the log.
        if (!ctx.executor().isShuttingDown() && budget.take(port)) {
            channel.closeFuture().addListener(closed -> budget.giveBack(port));
            ctx.fireChannelRead(channel);
        } else {
            // An ordinary close needs an event loop, which the channel does not have yet.
            channel.unsafe().closeForcibly();
        }
    }
}
