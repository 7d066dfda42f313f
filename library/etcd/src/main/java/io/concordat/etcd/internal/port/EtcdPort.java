package io.concordat.etcd.internal.port;

import io.concordat.etcd.internal.exchange.Call;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The listening socket for gRPC, the JSON gateway and the plain pages. */
public final class EtcdPort implements AutoCloseable {
    private static final long CLOSE_SECONDS = 5;
    /** Old views that slow clients still read may exceed the quota by the budget divided by this number. */
    private static final int OLD_VIEWS_DIVISOR = 4;

    private final Connections connections = new Connections();
    private final Map<String, Call<?>> byMethod = new HashMap<>();
    private final Map<String, Call<?>> byPath = new HashMap<>();
    private final @Nullable Supplier<SslContext> tls;
    private final Pages pages;
    private final Resources resources;
    private final EventLoopGroup loops;
    private final Channel listening;
    private long sweptRefusals;
    private long sweptWritten;

    /** {@code tls}: null for none. It is asked for each connection. */
    public EtcdPort(
            InetSocketAddress address,
            @Nullable Supplier<SslContext> tls,
            List<Call<?>> calls,
            Pages pages,
            Resources resources)
            throws IOException {
        this.tls = tls;
        this.pages = pages;
        this.resources = resources;
        for (Call<?> call : calls) {
            byMethod.put("/" + call.method(), call);
            call.paths().forEach(path -> byPath.put(path, call));
        }
        int threads = Math.max(1, Math.min(8, Runtime.getRuntime().availableProcessors() / 2));
        loops = new MultiThreadIoEventLoopGroup(
                threads, new DefaultThreadFactory("etcd-io", true), NioIoHandler.newFactory());
        ChannelFuture bound = new ServerBootstrap()
                .group(loops)
                .channel(NioServerSocketChannel.class)
                .handler(connections)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_BACKLOG, 1_024)
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        accept(channel);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        listening = bound.channel();
        if (!bound.isSuccess()) {
            stopLoops();
            throw new IOException("the port cannot be bound", bound.cause());
        }
    }

    public int port() {
        return ((InetSocketAddress) listening.localAddress()).getPort();
    }

    private void accept(Channel channel) {
        Connection connection = connections.isFull() ? null : Connection.admit(channel, resources, tls != null);
        if (connection == null) {
            ChannelFuture unused = channel.close();
            return;
        }
        connections.add(connection);
        channel.pipeline().addLast(connection);
        if (tls != null) {
            channel.pipeline().addLast(tls.get().newHandler(channel.alloc()));
        }
        channel.pipeline()
                .addLast(new ProtocolSwitch(
                        connection,
                        () -> GrpcProtocol.install(connection, byMethod),
                        () -> Gateway.install(connection, byPath, pages)));
    }

    /**
     * Ends the calls that keep memory from others. One thread calls it several times a second.
     *
     * @param written the count that {@link Resources#fillsAt} refers to
     */
    public void sweep(long written) {
        long refusals = resources.budget().refusals();
        long allowance = resources.budget().size() / OLD_VIEWS_DIVISOR;
        // A visit to all calls is only worth it after the store has grown by some part of the allowance.
        if (refusals != sweptRefusals || written - sweptWritten > allowance / 8) {
            connections.evictLateCalls(written - allowance, refusals != sweptRefusals);
            sweptRefusals = refusals;
            sweptWritten = written;
        }
    }

    /** The port is free when this returns. Clients see a lost connection, and continue at another node. */
    @Override
    public void close() {
        boolean unused = listening.close().awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
        connections.disconnectAll();
        stopLoops();
    }

    private void stopLoops() {
        boolean unused = loops.shutdownGracefully(0, 1_000, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(CLOSE_SECONDS, TimeUnit.SECONDS);
    }
}
