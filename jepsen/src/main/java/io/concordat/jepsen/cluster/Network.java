package io.concordat.jepsen.cluster;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * All links of a cluster, served by one thread. A link is a port that forwards to another port; nodes and clients are
 * configured with the link's port instead of the true one. Thread-safe: a change holds for everything sent after it.
 */
public final class Network implements AutoCloseable {
    private static final long CLOSING_SECONDS = 5;

    private final EventLoopGroup thread =
            new MultiThreadIoEventLoopGroup(1, new DefaultThreadFactory("network", true), NioIoHandler.newFactory());
    private final Random random;
    /** Used by the thread only. */
    private final Map<Route, Link> links = new LinkedHashMap<>();

    /** Who dials whom, by name. */
    private record Route(String from, String to) {}

    /**
     * The addresses of a link.
     *
     * @param listen where it listens
     * @param source from where it dials; null for any address
     */
    public record Ends(InetAddress listen, @Nullable InetAddress source) {}

    /** @param seed decides which pieces are lost or corrupted */
    public Network(long seed) {
        random = new Random(seed);
    }

    /** Opens a link with both ends on loopback. */
    public int link(String from, String to, InetSocketAddress target) throws IOException {
        return link(from, to, new Ends(InetAddress.getLoopbackAddress(), null), target);
    }

    /** Opens a link on which {@code from} dials {@code to}, which listens at {@code target}. Returns the port. */
    public int link(String from, String to, Ends ends, InetSocketAddress target) throws IOException {
        Link link = new Link(ends, target, random);
        ChannelFuture listening = link.listen(thread).awaitUninterruptibly();
        if (!listening.isSuccess()) {
            throw new IOException("cannot listen at " + ends.listen(), listening.cause());
        }
        onThread(() -> links.put(new Route(from, to), link));
        Channel server = listening.channel();
        return ((InetSocketAddress) server.localAddress()).getPort();
    }

    /** Sets the conditions for bytes from one to the other, whichever of the two dialled. */
    public void set(String from, String to, LinkConditions conditions) {
        between(from, to, (link, forward) -> link.set(forward, conditions));
    }

    /** Sets conditions of both directions that hold in addition to those of {@link #set}, and that healing keeps. */
    public void setLasting(String one, String other, LinkConditions conditions) {
        between(one, other, (link, forward) -> link.setLasting(conditions));
    }

    /** Undoes every {@link #set}. */
    public void heal() {
        onThread(() -> {
            for (Link link : links.values()) {
                link.set(true, LinkConditions.GOOD);
                link.set(false, LinkConditions.GOOD);
            }
            return true;
        });
    }

    /** Resets all connections between two, as a restarted router does. Returns how many there were. */
    public int reset(String one, String other) {
        int[] count = new int[1];
        between(one, other, (link, forward) -> count[0] += link.reset());
        return count[0];
    }

    /** Changes the links between two, each with whether it was dialled by {@code one}. */
    private void between(String one, String other, BiConsumer<Link, Boolean> change) {
        onThread(() -> {
            links.forEach((way, link) -> {
                boolean forward = way.equals(new Route(one, other));
                if (forward || way.equals(new Route(other, one))) {
                    change.accept(link, forward);
                }
            });
            return true;
        });
    }

    private void onThread(Callable<?> work) {
        thread.submit(work).syncUninterruptibly();
    }

    @Override
    public void close() {
        thread.shutdownGracefully(0, CLOSING_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
