package io.concordat.net;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.error.ErrorCode;
import io.concordat.net.Hello.RejectReason;
import io.concordat.transport.Frame;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The accepting side of a connection: checks the hello, then lets the port's role take over. */
final class ServerHandshake extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(ServerHandshake.class);

    private final Endpoint endpoint;
    private final PendingHandshakes pending;
    private final PortRole role;
    private @Nullable ScheduledFuture<?> timeout;
    private boolean checked;

    ServerHandshake(Endpoint endpoint, PendingHandshakes pending, PortRole role) {
        this.endpoint = endpoint;
        this.pending = pending;
        this.role = role;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        pending.enter(ctx.channel());
        timeout = ctx.executor()
                .schedule(
                        () -> {
                            endpoint.counters().helloTimeouts.increment();
                            ctx.close();
                        },
                        Endpoint.HELLO_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws MalformedException {
        if (checked || !(message instanceof Frame frame)) {
            return;
        }
        checked = true;
        done(ctx);
        RejectReason refusal = check(ctx, frame);
        if (refusal != null) {
            endpoint.counters().refused.increment();
            if (endpoint.counters().mayLog()) {
                LOG.warn("refused {}: {}", ctx.channel().remoteAddress(), refusal);
            }
            Endpoint.writeAndClose(ctx.channel(), refusal.toFrame());
        }
    }

    private @Nullable RejectReason check(ChannelHandlerContext ctx, Frame frame) throws MalformedException {
        if (frame.kind() != Frame.Kind.HELLO) {
            throw new MalformedException("expected a hello, found " + frame.kind());
        }
        Bytes key = Bytes.EMPTY;
        if (endpoint.security().tls()) {
            Optional<Bytes> proven = Endpoint.provenKey(ctx.channel());
            if (proven.isEmpty() || !role.enrolled(proven.get())) {
                return new RejectReason(ErrorCode.WRONG_IDENTITY, "this key is not enrolled for this port");
            }
            key = proven.get();
        }
        Hello theirs = Hello.decode(frame);
        if (!endpoint.security().tls()) {
            key = theirs.key();
        }
        RejectReason mismatch = theirs.mismatch(endpoint.cluster(), endpoint.configurationLike(theirs.configuration()));
        if (mismatch != null) {
            return mismatch;
        }
        if (theirs.toNode() != endpoint.self()) {
            return new RejectReason(
                    ErrorCode.WRONG_IDENTITY, "this is node " + endpoint.self() + ", not " + theirs.toNode());
        }
        return role.admit(ctx, this, theirs, key);
    }

    private static <C extends Collection<?>> C largest(Collection<C> groups) {
        return groups.stream().max(Comparator.comparingInt(Collection::size)).orElseThrow();
    }

    private void done(ChannelHandlerContext ctx) {
        pending.leave(ctx.channel());
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        done(ctx);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof MalformedException || cause instanceof DecoderException) {
            endpoint.counters().malformed.increment();
        }
        LOG.debug("closing {}: {}", ctx.channel().remoteAddress(), cause.toString());
        Endpoint.stopReading(ctx.channel());
        ctx.close();
    }

    /**
     * Limits the handshakes of a port per second, because each costs milliseconds of signatures before the other side
     * is authenticated. Connections are accepted at once and wait when their first bytes arrive, so a bare connect
     * costs nothing. Source addresses take turns: a flood from one address delays another by one handshake.
     * Thread-safe.
     */
    static final class HandshakeRateLimiter {
        private static final long SECOND = 1_000_000_000L;
        /** The handshakes of so many seconds may wait. A hello is due after {@link Endpoint#HELLO_MILLIS}. */
        private static final int SECONDS_WAITING = 2;

        private final int perSecond;
        private final ScheduledExecutorService timer;
        private final Map<Bytes, Deque<DelayedHandshake>> waiting = new LinkedHashMap<>();
        private int size;
        private double tokens;
        private long last = System.nanoTime();
        private boolean scheduled;

        /** The handshakes of one second may begin at once. */
        HandshakeRateLimiter(int perSecond, ScheduledExecutorService timer) {
            this.perSecond = perSecond;
            this.timer = timer;
            this.tokens = perSecond;
        }

        /** The first handler of an accepted connection. */
        ChannelHandler turn(Channel channel) {
            return new DelayedHandshake(PendingHandshakes.source(channel));
        }

        private void arrived(DelayedHandshake turn) {
            DelayedHandshake refused = null;
            synchronized (this) {
                waiting.computeIfAbsent(turn.source, s -> new ArrayDeque<>()).addLast(turn);
                size++;
                if (size > (long) SECONDS_WAITING * perSecond) {
                    refused = newestOfTheLongest();
                }
            }
            if (refused != null) {
                refused.refuse();
            }
            begin();
        }

        private DelayedHandshake newestOfTheLongest() {
            Deque<DelayedHandshake> longest = largest(waiting.values());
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
                    timer.schedule(this::again, (long) ((1 - tokens) / perSecond * SECOND) + 1, TimeUnit.NANOSECONDS);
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
                    ctx.close();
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

    /**
     * Connections of one port that have not finished their handshake, bounded. When there are too many, the oldest
     * connection of the address with the most is closed: a correct client finishes in milliseconds. Thread-safe.
     */
    static final class PendingHandshakes {
        private final int most;
        private final WireCounters counters;
        private final Map<Bytes, Set<Channel>> waiting = new LinkedHashMap<>();
        private int size;

        PendingHandshakes(int most, WireCounters counters) {
            this.most = most;
            this.counters = counters;
        }

        void enter(Channel channel) {
            Channel closed = null;
            synchronized (this) {
                if (size >= most) {
                    closed = oldestOfTheMost();
                }
                if (waiting.computeIfAbsent(source(channel), s -> new LinkedHashSet<>())
                        .add(channel)) {
                    size++;
                }
            }
            if (closed != null) {
                counters.evicted.increment();
                closed.close();
            }
        }

        private @Nullable Channel oldestOfTheMost() {
            if (waiting.isEmpty()) {
                return null;
            }
            Channel oldest = largest(waiting.values()).iterator().next();
            leave(oldest);
            return oldest;
        }

        synchronized void leave(Channel channel) {
            Bytes source = source(channel);
            Set<Channel> same = waiting.get(source);
            if (same != null && same.remove(channel)) {
                size--;
                if (same.isEmpty()) {
                    waiting.remove(source);
                }
            }
        }

        /** The address that identifies a host. A host has a whole /64 network of IPv6 addresses. */
        static Bytes source(Channel channel) {
            if (!(channel.remoteAddress() instanceof InetSocketAddress from) || from.getAddress() == null) {
                return Bytes.EMPTY;
            }
            Bytes address = Bytes.wrap(from.getAddress().getAddress());
            return address.length() == 16 ? address.slice(0, 8) : address;
        }
    }

    /** The purpose of a port: nodes or clients. Called on event loops. */
    interface PortRole {
        /** Whether the key may use this port; checked before the hello is parsed. */
        boolean enrolled(Bytes key);

        /**
         * Takes over a connection whose cluster, configuration, version and receiver agree: answers the hello and
         * replaces {@code handshake} by its own handler. Otherwise returns the reason.
         */
        @Nullable
        RejectReason admit(ChannelHandlerContext ctx, ServerHandshake handshake, Hello theirs, Bytes key);
    }
}
