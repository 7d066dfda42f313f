package io.concordat.net.internal.socket;

import io.concordat.platform.internal.DescriptorBudget;
import io.concordat.platform.internal.DescriptorBudget.Port;
import io.concordat.platform.internal.Libraries;
import io.concordat.runtime.internal.OwnedThreads;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** The threads of a transport, and the options of its sockets. */
public final class IoLoops implements AutoCloseable {
    private static final int CONNECT_MILLIS = 2_000;
    private static final int BACKLOG = 256;
    private static final Duration LAST_TASKS = Duration.ofSeconds(5);
    /**
     * Netty's adaptive default gives chunks back and zeroes new ones all the time: measured with TLS, a message of
     * 150 KB cost 377 us through it and 286 us through this one, of 700 bytes 11.5 and 8.8.
     */
    private static final ByteBufAllocator BUFFERS = PooledByteBufAllocator.DEFAULT;

    private final OwnedThreads threads = new OwnedThreads();
    private final List<ExecutorService> workers = new CopyOnWriteArrayList<>();
    private final SocketKind sockets;
    private final EventLoopGroup group;
    private final int count;
    private final HostNames names;

    public IoLoops(String name, int count) {
        this(name, count, SocketKind.best(), InetAddress::getAllByName);
    }

    public IoLoops(String name, int count, SocketKind sockets, HostNames.Lookup lookup) {
        Libraries.check();
        this.sockets = sockets;
        this.count = count;
        group = sockets.groups().apply(count, factory(name));
        names = new HostNames(lookup, group);
    }

    /** Netty's own kind of thread frees its cached buffers when it ends. */
    private ThreadFactory factory(String name) {
        ThreadFactory netty = new DefaultThreadFactory(name, true);
        return task -> threads.adopt(netty.newThread(task));
    }

    /** A thread for work that would delay the sockets; it ends with {@link #close}. */
    public Executor worker(String name) {
        ExecutorService worker = Executors.newSingleThreadExecutor(factory(name));
        workers.add(worker);
        return worker;
    }

    public HostNames names() {
        return names;
    }

    /** Does not accept before its auto-read is switched on. */
    public ServerBootstrap server(Port port) {
        ServerBootstrap bootstrap = new ServerBootstrap()
                .group(group)
                .channel(sockets.server())
                .handler(new AcceptGate(DescriptorBudget.ofProcess(), port))
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.ALLOCATOR, BUFFERS)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true);
        sockets.keepAlive().forEach(bootstrap::childOption);
        return bootstrap;
    }

    public Bootstrap client() {
        Bootstrap bootstrap = new Bootstrap()
                .group(group)
                .channel(sockets.client())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
                .option(ChannelOption.ALLOCATOR, BUFFERS)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.SO_KEEPALIVE, true);
        sockets.keepAlive().forEach(bootstrap::option);
        return bootstrap;
    }

    /** Connects to a resolved address, or reports why not. */
    public void connect(Bootstrap bootstrap, InetSocketAddress target, Consumer<Throwable> failed) {
        if (group.isShuttingDown()) {
            failed.accept(new IOException("closed by this side"));
            return;
        }
        bootstrap.connect(target).addListener(connected -> {
            if (!connected.isSuccess()) {
                failed.accept(connected.cause());
            }
        });
    }

    /** Until {@link #close}. */
    public void every(long millis, Runnable task) {
        group.next().scheduleWithFixedDelay(task, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Runs {@code task} on the last of the threads to get round to it; not after {@link #close}. */
    public void afterAll(Runnable task) {
        AtomicInteger left = new AtomicInteger(count);
        try {
            group.forEach(loop -> loop.execute(() -> {
                if (left.decrementAndGet() == 0) {
                    task.run();
                }
            }));
        } catch (RejectedExecutionException e) {
            // The threads have ended.
        }
    }

    /** See {@code ClientConnection.afterReading}. An event loop serves all ready sockets before its tasks. */
    public static void afterReading(EventLoop loop, Runnable task) {
        if (loop.inEventLoop() && !loop.isShuttingDown()) {
            loop.execute(task);
        } else {
            task.run();
        }
    }

    public EventLoop next() {
        return group.next();
    }

    /** Waits for the threads to end, unless called on one of them. */
    @Override
    public void close() {
        names.close();
        workers.forEach(ExecutorService::shutdownNow);
        Future<?> unused = group.shutdownGracefully(0, 2, TimeUnit.SECONDS);
        if (!threads.ownsCurrentThread()) {
            threads.awaitEnd(LAST_TASKS);
        }
    }
}
