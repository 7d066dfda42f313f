package io.concordat.net.internal.socket;

import io.concordat.platform.internal.Libraries;
import io.concordat.text.internal.Logs;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.IOException;
import java.net.SocketOption;
import java.nio.channels.SocketChannel;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The sockets of a transport: epoll where the native library loads, else the JDK's selector.
 *
 * @param keepAlive lets the kernel find a connection whose other end has vanished within 11 s, which costs no frames on
 *     lanes that are idle by nature
 */
@SuppressWarnings("deprecation")
public // Netty 4.1 lacks the successor of these groups
record SocketKind(
        BiFunction<Integer, ThreadFactory, EventLoopGroup> groups,
        Class<? extends ServerChannel> server,
        Class<? extends Channel> client,
        Map<ChannelOption<Integer>, Integer> keepAlive) {
    private static final Logger LOG = Logs.of(SocketKind.class);
    private static final NettyJars JARS = NettyJars.inspect(SocketKind.class.getClassLoader());
    private static final int IDLE_SECONDS = 5;
    private static final int PROBE_SECONDS = 2;
    private static final int PROBES = 3;
    private static final int UNACKNOWLEDGED_MILLIS = 10_000;

    public static SocketKind best() {
        Libraries.require(
                SocketKind.class,
                "io.netty.channel.Channel",
                "io.netty.channel.socket.nio.NioChannelOption",
                "Netty 4.1.101 or newer");
        try {
            // A program that brings another Netty without its epoll artifacts leaves those at our version.
            if (Objects.equals(version(Epoll.class), version(Channel.class))
                    && JARS.epollHasOneVersion()
                    && Epoll.isAvailable()) {
                return epoll();
            }
        } catch (LinkageError e) {
            LOG.debug("epoll cannot be used", e);
        }
        return nio();
    }

    private static @Nullable String version(Class<?> type) {
        return type.getPackage().getImplementationVersion();
    }

    private static SocketKind epoll() {
        return new SocketKind(
                EpollEventLoopGroup::new,
                EpollServerSocketChannel.class,
                EpollSocketChannel.class,
                Map.of(
                        EpollChannelOption.TCP_KEEPIDLE, IDLE_SECONDS,
                        EpollChannelOption.TCP_KEEPINTVL, PROBE_SECONDS,
                        EpollChannelOption.TCP_KEEPCNT, PROBES,
                        EpollChannelOption.TCP_USER_TIMEOUT, UNACKNOWLEDGED_MILLIS));
    }

    /** The options are found by name, because they depend on the system and on the optional module jdk.net. */
    static SocketKind nio() {
        Map<String, Integer> wanted =
                Map.of("TCP_KEEPIDLE", IDLE_SECONDS, "TCP_KEEPINTERVAL", PROBE_SECONDS, "TCP_KEEPCOUNT", PROBES);
        Map<ChannelOption<Integer>, Integer> keepAlive = new HashMap<>();
        try (SocketChannel probe = SocketChannel.open()) {
            for (SocketOption<?> option : probe.supportedOptions()) {
                Integer value = wanted.get(option.name());
                if (value != null) {
                    @SuppressWarnings("unchecked") // all three are integers
                    SocketOption<Integer> typed = (SocketOption<Integer>) option;
                    keepAlive.put(NioChannelOption.of(typed), value);
                }
            }
        } catch (IOException e) {
            LOG.warn("Keep-alive cannot be configured. Dead connections are found as late as the system sets.", e);
        }
        return new SocketKind(NioEventLoopGroup::new, NioServerSocketChannel.class, NioSocketChannel.class, keepAlive);
    }
}
