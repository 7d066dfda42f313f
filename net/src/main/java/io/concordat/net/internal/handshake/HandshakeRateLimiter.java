package io.concordat.net.internal.handshake;

import io.concordat.bytes.Bytes;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.ReferenceCountUtil;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the handshakes of a port per second, because each costs milliseconds of signatures before the other side
 * is authenticated. Connections are accepted at once and wait when their first bytes arrive, so a bare connect
 * costs nothing. Source addresses take turns: a flood from one address delays another by one handshake.
 * Thread-safe.
 */
public final class HandshakeRateLimiter {
    private static final long SECOND = 1_000_000_000L;
    /** The handshakes of so many seconds may wait. A hello is due after {@code Endpoint.HELLO_MILLIS}. */
    private static final int SECONDS_WAITING = 2;

    private final IntSupplier rate;
    private final ScheduledExecutorService timer;
    private final Map<Bytes, Deque<DelayedHandshake>> waiting = new LinkedHashMap<>();
    private int size;
    private double tokens;
    private long last = System.nanoTime();
    private boolean scheduled;

    /** The handshakes of one second may begin at once. */
    public HandshakeRateLimiter(IntSupplier perSecond, ScheduledExecutorService timer) {
        this.rate = perSecond;
        this.timer = timer;
        this.tokens = perSecond.getAsInt();
    }

    /** The first handler of an accepted connection. */
    public ChannelHandler turn(Channel channel) {
        return new DelayedHandshake(PendingHandshakes.source(channel));
    }

    private void arrived(DelayedHandshake turn) {
        DelayedHandshake refused = null;
        synchronized (this) {
            waiting.computeIfAbsent(turn.source, s -> new ArrayDeque<>()).addLast(turn);
            size++;
            if (size > (long) SECONDS_WAITING * rate.getAsInt()) {
                refused = newestOfTheLongest();
            }
        }
        if (refused != null) {
            refused.refuse();
        }
        begin();
    }

    private DelayedHandshake newestOfTheLongest() {
        Deque<DelayedHandshake> longest = PendingHandshakes.largest(waiting.values());
        size--;
        DelayedHandshake newest = longest.removeLast();
        if (longest.isEmpty()) {
            waiting.remove(newest.source);
        }
        return newest;
    }

    /** Begins as many handshakes as are due now, one per address and round. */
    private void begin() {
        List<DelayedHandshake> due = new ArrayList<>();
        synchronized (this) {
            long now = System.nanoTime();
            int perSecond = rate.getAsInt();
            tokens = Math.min(perSecond, tokens + (now - last) / (double) SECOND * perSecond);
            last = now;
            while (size > 0 && tokens >= 1) {
                Map.Entry<Bytes, Deque<DelayedHandshake>> next =
                        waiting.entrySet().iterator().next();
                waiting.remove(next.getKey());
                DelayedHandshake turn = next.getValue().removeFirst();
                size--;
                if (!next.getValue().isEmpty()) {
                    waiting.put(next.getKey(), next.getValue());
                }
                if (!turn.gone) {
                    tokens--;
                    due.add(turn);
                }
            }
            if (size > 0 && !scheduled) {
                scheduled = true;
                Future<?> unused = timer.schedule(
                        this::again, (long) ((1 - tokens) / perSecond * SECOND) + 1, TimeUnit.NANOSECONDS);
            }
        }
        due.forEach(DelayedHandshake::begin);
    }

    private void again() {
        synchronized (this) {
            scheduled = false;
        }
        begin();
    }

    /** Holds a connection's first bytes until its handshake may begin. */
    private final class DelayedHandshake extends ChannelInboundHandlerAdapter {
        private final Bytes source;
        private final List<Object> held = new ArrayList<>();
        private @Nullable ChannelHandlerContext context;
        private volatile boolean gone;

        private DelayedHandshake(Bytes source) {
            this.source = source;
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object bytes) {
            held.add(bytes);
            if (context == null) {
                context = ctx;
                ctx.channel().config().setAutoRead(false);
                arrived(this);
            }
        }

        private void begin() {
            ChannelHandlerContext ctx = context;
            if (ctx != null) {
                ctx.executor().execute(() -> {
                    if (!gone) {
                        ctx.pipeline().remove(this);
                    }
                });
            }
        }

        /** Passes on what arrived meanwhile. */
        @Override
        public void handlerRemoved(ChannelHandlerContext ctx) {
            if (gone) {
                return;
            }
            gone = true;
            held.forEach(ctx::fireChannelRead);
            held.clear();
            ctx.fireChannelReadComplete();
            ctx.channel().config().setAutoRead(true);
        }

        private void refuse() {
            ChannelHandlerContext ctx = context;
            if (ctx != null) {
                Future<?> unused = ctx.close();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext ctx) {
            gone = true;
            held.forEach(ReferenceCountUtil::release);
            held.clear();
            ctx.fireChannelInactive();
        }
    }
}
