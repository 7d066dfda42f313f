package io.concordat.etcd.internal.port;

import io.concordat.platform.internal.DescriptorBudget;
import io.concordat.platform.internal.DescriptorBudget.Port;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The open connections of the port, and the handler of its listening socket. Thread-safe. */
final class Connections extends ChannelInboundHandlerAdapter {
    private static final int MAX_CONNECTIONS = 8_192;

    private final Set<Connection> open = ConcurrentHashMap.newKeySet();

    /** Decides on the accepting thread, because connections that wait for a busy I/O thread hold descriptors too. */
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        Channel channel = (Channel) accepted;
        DescriptorBudget descriptors = DescriptorBudget.ofProcess();
        if (descriptors.take(Port.ETCD)) {
            channel.closeFuture().addListener(closed -> descriptors.giveBack(Port.ETCD));
            ctx.fireChannelRead(channel);
        } else {
            channel.unsafe().closeForcibly();
        }
    }

    boolean isFull() {
        return open.size() >= MAX_CONNECTIONS;
    }

    void add(Connection connection) {
        open.add(connection);
        connection.channel.closeFuture().addListener(closed -> open.remove(connection));
    }

    /** As {@link Exchange#evictIfLate}, for all calls. */
    void evictLateCalls(long written, boolean tight) {
        for (Connection connection : open) {
            connection.channel.eventLoop().execute(() -> {
                if (connection.channel.pipeline().last() instanceof Protocol protocol) {
                    long now = System.nanoTime();
                    protocol.forEachCall(call -> call.evictIfLate(now, written, tight));
                    if (tight) {
                        connection.evictIfStalled(now);
                    }
                }
            });
        }
    }

    void disconnectAll() {
        open.forEach(Connection::cut);
    }
}
