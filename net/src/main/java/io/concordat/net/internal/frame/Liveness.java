package io.concordat.net.internal.frame;

import io.concordat.bytes.Bytes;
import io.concordat.net.internal.frame.FrameCodec.FrameEncoder;
import io.concordat.transport.Frame;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Detects a connection that is dead behind a proxy, where the proxy answers the kernel's keep-alive. Both ends send a
 * pulse in every round, and a connection is dead after several rounds of reading without a single byte.
 *
 * <p>A request would not do as a probe: it can wait behind a long frame, or in a socket that an overloaded node does
 * not read. A pulse needs only the sender's I/O thread, and any bytes that delay it count in its place. Rounds are
 * counted instead of time, so a pause of this process is one round, however long it lasts.
 *
 * <p>An unacknowledged pulse suspends the kernel's keep-alive, and only epoll can limit the retransmissions that take
 * its place. So under NIO a watching end gives up about as soon as the keep-alive would. An end that never gives up
 * sends its pulse when bytes arrive, because the other end is then still there to acknowledge it.
 *
 * <p>Confined to the connection's event loop.
 */
public final class Liveness extends ChannelInboundHandlerAdapter {
    /** A member waits long, because the end of a link loses the queued messages of all groups. */
    public static final int MEMBER_ROUNDS = 10;

    /** A client must be back within 20 s: a waiter for a lock has a session of 30 s, which it renews every 10 s. */
    public static final int CLIENT_ROUNDS = 5;

    private static final int NIO_ROUNDS = 4;
    private static final int ROUND_SECONDS = 3;

    /** No other frame of this kind has a payload. */
    private static final Frame PULSE = Frame.of(Frame.Kind.HELLO, 0, Bytes.EMPTY, Bytes.utf8("pulse"));

    private final Channel channel;
    private final OutboundQueue outbound;
    private final int mostRounds;
    /** Null at an end that only answers. */
    private final @Nullable Consumer<String> dead;

    private boolean heard;
    private int silentRounds;
    private boolean pulseWaits;

    private Liveness(Channel channel, OutboundQueue outbound, int mostRounds, @Nullable Consumer<String> dead) {
        this.channel = channel;
        this.outbound = outbound;
        this.mostRounds = mostRounds;
        this.dead = dead;
    }

    /** For an end that depends on the connection. {@code dead} gets the reason, and must close it. */
    public static void watch(Channel channel, OutboundQueue outbound, int mostRounds, Consumer<String> dead) {
        new Liveness(channel, outbound, roundsFor(channel.getClass(), mostRounds), dead).start();
    }

    static int roundsFor(Class<? extends Channel> socket, int mostRounds) {
        return socket == NioSocketChannel.class ? Math.min(mostRounds, NIO_ROUNDS) : mostRounds;
    }

    /**
     * For the node's end of a client's connection, which stays open because the client may only be suspended. A silent
     * client gets no pulses, so that it also detects the loss of its own direction.
     */
    public static void answer(Channel channel, OutboundQueue outbound) {
        new Liveness(channel, outbound, 0, null).start();
    }

    /** The receiver discards such a frame. */
    public static boolean isPulse(Frame frame) {
        return frame.kind() == Frame.Kind.HELLO && frame.equals(PULSE);
    }

    private void start() {
        // In front of TLS, which passes on nothing until a record is complete.
        channel.pipeline().addFirst(this);
        Future<?> rounds =
                channel.eventLoop().scheduleWithFixedDelay(this::round, ROUND_SECONDS, ROUND_SECONDS, TimeUnit.SECONDS);
        channel.closeFuture().addListener(closed -> rounds.cancel(false));
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        if (dead == null && !heard) {
            sendPulse();
        }
        heard = true;
        ctx.fireChannelRead(bytes);
    }

    private void round() {
        silentRounds = heard || !channel.config().isAutoRead() ? 0 : silentRounds + 1;
        heard = false;
        if (dead != null && silentRounds == mostRounds) {
            dead.accept("nothing has arrived on the connection for " + silentRounds * ROUND_SECONDS + " s");
        } else if (dead != null || !channel.config().isAutoRead()) {
            sendPulse();
        }
    }

    /** Bypasses the queue, whose budget other connections may have used up. So only one pulse may wait. */
    private void sendPulse() {
        if (!pulseWaits) {
            pulseWaits = true;
            outbound.betweenFrames(() -> channel.writeAndFlush(FrameEncoder.encode(channel.alloc(), PULSE))
                    .addListener(written -> pulseWaits = false));
        }
    }
}
