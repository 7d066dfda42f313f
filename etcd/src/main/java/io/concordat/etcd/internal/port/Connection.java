package io.concordat.etcd.internal.port;

import io.concordat.etcd.internal.port.Budget.Use;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The handler next to the socket. It pays for the connection's buffers. Confined to its loop. */
final class Connection extends ChannelDuplexHandler {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);
    private static final int PLAIN_BYTES = 4 << 10;
    private static final int TLS_BYTES = 16 << 10;

    final Channel channel;
    final Resources resources;
    private final Budget.Account account;
    private long buffered;
    private boolean paused;
    private boolean flushScheduled;
    private long lastSent = System.nanoTime();

    private Connection(Channel channel, Resources resources, Budget.Account account) {
        this.channel = channel;
        this.resources = resources;
        this.account = account;
    }

    /** Null if there is no room for it. */
    static @Nullable Connection admit(Channel channel, Resources resources, boolean tls) {
        Budget.Account account = resources.budget().new Account();
        if (!account.take(Use.CONNECTIONS, tls ? TLS_BYTES : PLAIN_BYTES)) {
            return null;
        }
        channel.closeFuture().addListener(closed -> account.close());
        return new Connection(channel, resources, account);
    }

    /** The protocol now holds {@code bytes} that belong to no call, such as half a frame. Without room it is cut. */
    void buffers(long bytes) {
        if (bytes < buffered) {
            account.give(Use.CONNECTIONS, buffered - bytes);
        } else if (bytes > buffered && !account.take(Use.CONNECTIONS, bytes - buffered)) {
            cut();
        }
        buffered = bytes;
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
