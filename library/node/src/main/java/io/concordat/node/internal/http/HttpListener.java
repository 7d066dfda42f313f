package io.concordat.node.internal.http;

import io.concordat.error.internal.Causes;
import io.concordat.node.internal.http.SingleRequest.Answer;
import io.concordat.pacing.internal.PortBudget;
import io.concordat.platform.internal.DescriptorBudget;
import io.concordat.platform.internal.DescriptorBudget.Port;
import io.concordat.runtime.internal.OwnedThreads;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * A small HTTP server. The server of the JDK takes its limits from system properties, which it would share with the
 * servers of the program that hosts the node.
 *
 * <p>One thread serves the sockets and the probes. A second one renders all other pages, because with many groups that
 * takes seconds, and a supervisor restarts a node whose probe is late.
 */
final class HttpListener implements AutoCloseable {
    static final int MAX_CONNECTIONS = 100;
    private static final Set<String> PROBES = Set.of("/livez", "/readyz");

    private final OwnedThreads threads = new OwnedThreads();
    private final EventLoopGroup group = oneThread();
    private final ExecutorService renderer = new ThreadPoolExecutor(
            1, 1, 0, TimeUnit.SECONDS, newestFirst(), task -> threads.create("concordat-http-pages", task));
    /** The oldest first. Confined to the thread of {@link #group}. */
    private final Set<Channel> open = new LinkedHashSet<>();

    /** {@code pages} gets the path of a request. */
    HttpListener(InetSocketAddress address, PortBudget budget, Function<String, Answer> pages) throws IOException {
        ChannelFuture bound = new ServerBootstrap()
                .group(group)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (admit(channel)) {
                            SingleRequest request = new SingleRequest(path -> answer(path, pages), budget.open());
                            channel.pipeline().addLast(new HttpServerCodec(), request);
                        } else {
                            ChannelFuture unused = channel.close();
                        }
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            close();
            throw new IOException(
                    address.isUnresolved() ? "the name does not resolve" : Causes.plain(bound.cause()), bound.cause());
        }
    }

    /**
     * A scraper that has given up looks like one that has shut down only its output. In the order of arrival, a backlog
     * would make every page too late for its scraper.
     */
    @SuppressWarnings("serial")
    private static BlockingQueue<Runnable> newestFirst() {
        return new LinkedBlockingDeque<>(MAX_CONNECTIONS) {
            @Override
            public boolean offer(Runnable page) {
                if (remainingCapacity() == 0) {
                    // Its connection is closed already, or will be at its deadline.
                    pollLast();
                }
                return offerFirst(page);
            }
        };
    }

    private CompletableFuture<Answer> answer(String path, Function<String, Answer> pages) {
        try {
            return CompletableFuture.supplyAsync(
                    () -> pages.apply(path), PROBES.contains(path) ? Runnable::run : renderer);
        } catch (RejectedExecutionException closed) {
            return CompletableFuture.completedFuture(Answer.text(503, "the node is stopping"));
        }
    }

    @SuppressWarnings("deprecation") // Netty 4.1 lacks the replacement
    private EventLoopGroup oneThread() {
        ThreadFactory netty = new DefaultThreadFactory("concordat-http", true);
        // As with the server of the JDK, a program may return from main and go on serving.
        boolean daemon = Thread.currentThread().isDaemon();
        ThreadFactory owned = task -> {
            Thread thread = threads.adopt(netty.newThread(task));
            thread.setDaemon(daemon);
            return thread;
        };
        return new io.netty.channel.nio.NioEventLoopGroup(1, owned);
    }

    /** Evicts the oldest connection, so that idle ones cannot keep a health check out. */
    private boolean admit(Channel channel) {
        DescriptorBudget descriptors = DescriptorBudget.ofProcess();
        open.removeIf(other -> !other.isOpen());
        if (open.size() >= descriptors.forAnonymous(Port.HTTP, MAX_CONNECTIONS)) {
            ChannelFuture unused = open.iterator().next().close();
        }
        if (!descriptors.take(Port.HTTP)) {
            return false;
        }
        channel.closeFuture().addListener(closed -> descriptors.giveBack(Port.HTTP));
        open.add(channel);
        return true;
    }

    @Override
    public void close() {
        Future<?> unused = group.shutdownGracefully(0, 2, TimeUnit.SECONDS);
        renderer.shutdownNow();
        threads.awaitEnd(Duration.ofSeconds(5));
    }
}
