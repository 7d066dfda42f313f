package io.concordat.etcd.internal.port;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The open connections of the port, and what they hold together. Thread-safe. */
final class Connections {
    private static final int MAX_CONNECTIONS = 8_192;

    final AnswerBudget answers = new AnswerBudget();
    private final Map<SocketAddress, Channel> open = new ConcurrentHashMap<>();

    /** Returns false if there are too many. */
    boolean add(Channel channel) {
        SocketAddress client = channel.remoteAddress();
        if (client == null || open.size() >= MAX_CONNECTIONS) {
            return false;
        }
        open.put(client, channel);
        channel.closeFuture().addListener(closed -> open.remove(client, channel));
        return true;
    }

    /** Null if it has been closed. */
    @Nullable
    Channel of(@Nullable SocketAddress client) {
        return client == null ? null : open.get(client);
    }

    void disconnect(@Nullable SocketAddress client) {
        Channel channel = of(client);
        if (channel != null) {
            cut(channel);
        }
    }

    void disconnectAll() {
        open.values().forEach(Connections::cut);
    }

    /**
     * Closes the socket without asking gRPC. It would wait for open calls, or cancel them, and clients do not resume a
     * cancelled watch at another node.
     */
    static void cut(Channel channel) {
        ChannelHandlerContext first = channel.pipeline().firstContext();
        ChannelFuture unused = first == null ? channel.close() : first.close();
    }
}
