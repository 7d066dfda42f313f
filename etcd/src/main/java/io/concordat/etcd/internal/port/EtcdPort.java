package io.concordat.etcd.internal.port;

import io.concordat.etcd.internal.calls.StoreLink;
import io.concordat.etcd.internal.exchange.Call;
import io.concordat.etcd.internal.state.Requests;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The listening socket. grpc-java owns it, but gets a connection only when its first bytes are those of HTTP/2. */
public final class EtcdPort implements AutoCloseable {
    /** As in etcd: a request somewhat above the limit gets etcd's error, a larger one that of gRPC. */
    private static final int MAX_MESSAGE_BYTES = Requests.MAX_BYTES + (512 << 10);

    private static final int MAX_CALLS_PER_CONNECTION = 16_384;
    private static final int WINDOW_BYTES = 1 << 20;
    private static final long CLOSE_SECONDS = 5;

    private final Connections connections = new Connections();
    private final EventLoopGroup loops;
    private final Server server;

    /** {@code tls}: null for none. */
    public EtcdPort(InetSocketAddress address, @Nullable Supplier<SslContext> tls, List<Call<?>> calls, StoreLink store)
            throws IOException {
        int threads = Math.max(1, Math.min(8, Runtime.getRuntime().availableProcessors() / 2));
        loops = new MultiThreadIoEventLoopGroup(
                threads, new DefaultThreadFactory("etcd-io", true), NioIoHandler.newFactory());
        Consumer<ChannelPipeline> http = Gateway.handlers(calls, new Pages(store)::at, connections.answers);
        server = NettyServerBuilder.forAddress(address)
                .bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .channelFactory(() -> {
                    ServerChannel listening = new NioServerSocketChannel();
                    listening.pipeline().addLast(new Acceptor(tls, http));
                    return listening;
                })
                .withOption(ChannelOption.SO_REUSEADDR, true)
                .withOption(ChannelOption.SO_BACKLOG, 1_024)
                .directExecutor()
                // A fixed window, because the search for the best one costs pings.
                .flowControlWindow(WINDOW_BYTES)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .maxConcurrentCallsPerConnection(MAX_CALLS_PER_CONNECTION)
                // etcd's clients ping every few seconds, also without a call.
                .permitKeepAliveTime(1, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(5, TimeUnit.MINUTES)
                .addServices(GrpcServices.of(calls, connections))
                .build();
        try {
            server.start();
        } catch (IOException | RuntimeException e) {
            stopLoops();
            throw e;
        }
    }

    public int port() {
        return server.getPort();
    }

    /** Stands before gRPC's own acceptor. */
    private final class Acceptor extends ChannelInboundHandlerAdapter {
        private final @Nullable Supplier<SslContext> tls;
        private final Consumer<ChannelPipeline> http;

        Acceptor(@Nullable Supplier<SslContext> tls, Consumer<ChannelPipeline> http) {
            this.tls = tls;
            this.http = http;
        }

        @Override
        public void channelRead(ChannelHandlerContext listening, Object accepted) {
            Channel channel = (Channel) accepted;
            if (!connections.add(channel)) {
                channel.unsafe().closeForcibly();
                return;
            }
            channel.config().setAllocator(PooledByteBufAllocator.DEFAULT);
            channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
            // The first handler stays, so that a connection can be closed past all others.
            channel.pipeline().addLast(new ChannelInboundHandlerAdapter());
            if (tls != null) {
                channel.pipeline().addLast(tls.get().newHandler(channel.alloc()));
            }
            channel.pipeline().addLast(new ProtocolSwitch(listening::fireChannelRead, http));
            ChannelFuture unused = loops.register(channel);
        }
    }

    /** The port is free when this returns. Clients see a lost connection, and continue at another node. */
    @Override
    public void close() {
        server.shutdown();
        connections.disconnectAll();
        stopLoops();
    }

    private void stopLoops() {
        boolean unused = loops.shutdownGracefully(20, 1_000, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    }
}
