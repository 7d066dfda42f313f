package io.concordat.etcd.internal.port;

import io.concordat.pacing.internal.PortBudget;
import io.concordat.pacing.internal.PortBudget.Use;
import io.concordat.text.internal.Logs;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The handler next to the socket. It pays for the connection's buffers. Confined to its loop. */
final class Connection extends ChannelDuplexHandler {
    private static final Logger LOG = Logs.of(Connection.class);
    /** A client that does nothing for so long loses its memory to others who need it. */
    static final long STALLED_NANOS = 5_000_000_000L;

    private static final int PLAIN_BYTES = 4 << 10;
    private static final int TLS_BYTES = 16 << 10;

    final Channel channel;
    final Resources resources;
    private final PortBudget.Account account;
    private long buffered;
    private long inHeaders;
    private long lastRead = System.nanoTime();
    private boolean paused;
    private boolean flushScheduled;
    private long lastSent = System.nanoTime();

    private Connection(Channel channel, Resources resources, PortBudget.Account account) {
        this.channel = channel;
        this.resources = resources;
        this.account = account;
    }

    /** Null if there is no room for it. */
    static @Nullable Connection admit(Channel channel, Resources resources, boolean tls) {
        PortBudget.Account account = resources.budget().open();
        if (!account.take(Use.CONNECTIONS, tls ? TLS_BYTES : PLAIN_BYTES)) {
            return null;
        }
        channel.closeFuture().addListener(closed -> account.close());
        return new Connection(channel, resources, account);
    }

    /** What the protocol now holds that belongs to no call, such as half a frame. Without room it is cut. */
    void buffers(long bytes, long headerBytes) {
        if (!adjust(Use.CONNECTIONS, bytes - buffered) || !adjust(Use.HEADERS, headerBytes - inHeaders)) {
            cut();
        }
        buffered = bytes;
        inHeaders = headerBytes;
        lastRead = System.nanoTime();
    }

    private boolean adjust(Use use, long change) {
        if (change < 0) {
            account.give(use, -change);
        }
        return change <= 0 || account.take(use, change);
    }

    /** The budget has just refused something. */
    void evictIfStalled(long now) {
        if (buffered + inHeaders > 0 && Math.min(now - lastRead, now - lastSent) >= STALLED_NANOS) {
            cut();
        }
    }

    void pause(boolean pause) {
        paused = pause;
        channel.config().setAutoRead(!pause);
    }

    /** Netty's decoders ask for more by themselves, also without automatic reading. */
    @Override
    public void read(ChannelHandlerContext context) {
        if (!paused) {
            context.read();
        }
    }

    /** One system call for all that the loop writes in this turn. */
    void flushSoon() {
        if (!flushScheduled) {
            flushScheduled = true;
            channel.eventLoop().execute(() -> {
                flushScheduled = false;
                channel.flush();
            });
        }
    }

    void sent(long now) {
        lastSent = now;
    }

    long lastSent() {
        return lastSent;
    }

    /** A failed handshake, a reset or bytes of no protocol: there is nobody to answer. */
    void failed(Throwable cause) {
        LOG.debug("a connection to the etcd port has failed", cause);
        cut();
    }

    /**
     * Closes the socket without a word of the protocol; on any thread. Clients resume their watches at another node
     * after a lost connection, but not after a cancellation.
     */
    void cut() {
        ChannelHandlerContext own = channel.pipeline().context(this);
        ChannelFuture unused = own == null ? channel.close() : own.close();
    }
}
