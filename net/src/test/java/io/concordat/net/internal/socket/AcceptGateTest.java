package io.concordat.net.internal.socket;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.platform.internal.DescriptorBudget;
import io.concordat.platform.internal.DescriptorBudget.Port;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import java.lang.reflect.Proxy;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AcceptGateTest {
    @Test
    void connectionsBeyondTheBudgetAreClosedUntilAnotherOneEnds() {
        EmbeddedChannel listening =
                new EmbeddedChannel(new AcceptGate(new DescriptorBudget(() -> 2, () -> 0), Port.CLIENT));
        EmbeddedChannel first = new EmbeddedChannel();
        EmbeddedChannel refused = new EmbeddedChannel();
        EmbeddedChannel later = new EmbeddedChannel();

        listening.writeInbound(first, refused);
        first.finish();
        listening.writeInbound(later);

        assertThat(refused.isOpen()).isFalse();
        assertThat(listening.inboundMessages()).containsExactly(first, later);
    }

    @Test
    void aLoopThatIsStoppingGetsNoConnection() {
        EventExecutor stopping = new DefaultEventExecutor();
        Future<?> unused = stopping.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        var context = (ChannelHandlerContext) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ChannelHandlerContext.class},
                (proxy, method, arguments) -> method.getName().equals("executor") ? stopping : null);
        EmbeddedChannel accepted = new EmbeddedChannel();

        new AcceptGate(new DescriptorBudget(() -> 2, () -> 0), Port.CLIENT).channelRead(context, accepted);

        assertThat(accepted.isOpen()).isFalse();
    }
}
