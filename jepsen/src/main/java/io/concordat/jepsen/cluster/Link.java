package io.concordat.jepsen.cluster;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One port that forwards to another. Used by the network's thread only, except {@link #listen}. */
final class Link {
    /** Otherwise the kernel buffers megabytes, which no real link does. */
    private static final int RECEIVED_BYTES = 64 << 10;

    private static final RecvByteBufAllocator PIECES = new AdaptiveRecvByteBufAllocator(64, 2 << 10, 16 << 10);
    private static final int MAX_PIECES = 1 << 10;
    /** The longest queue in front of a slow link; the rest stays in the sender's kernel. */
    private static final long QUEUE_NANOS = 50_000_000;
    /** TCP's shortest retransmission timeout; doubled for each further loss. */
    private static final long RETRANSMISSION_NANOS = 200_000_000;

    private static final int MAX_LOSSES = 5;

    private final Network.Ends ends;
    private final InetSocketAddress target;
    private final Random random;
    private final List<Connection> connections = new ArrayList<>();
    private final Direction there = new Direction();
    private final Direction back = new Direction();

    Link(Network.Ends ends, InetSocketAddress target, Random random) {
        this.ends = ends;
        this.target = target;
        this.random = random;
    }

    ChannelFuture listen(EventLoopGroup thread) {
        return new ServerBootstrap()
                .group(thread)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_RCVBUF, RECEIVED_BYTES)
                .childOption(ChannelOption.AUTO_READ, false)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.RECVBUF_ALLOCATOR, PIECES)
                .childHandler(new ChannelInboundHandlerAdapter() {
                    @Override
                    public boolean isSharable() {
                        return true;
                    }

                    @Override
                    public void channelActive(ChannelHandlerContext accepted) {
                        Connection connection = new Connection(accepted.channel());
                        connections.add(connection);
                        connection.proceed();
                    }
                })
                .bind(new InetSocketAddress(ends.listen(), 0));
    }

    void set(boolean forward, LinkConditions conditions) {
        (forward ? there : back).fault = conditions;
        List.copyOf(connections).forEach(Connection::proceed);
    }

    /** Conditions of both directions, in addition to those of {@link #set}. */
    void setLasting(LinkConditions conditions) {
        there.lasting = conditions;
        back.lasting = conditions;
    }

    /** Returns how many connections there were. */
    int reset() {
        int count = connections.size();
        List.copyOf(connections).forEach(connection -> connection.close(true));
        return count;
    }

    /** Two sockets, and the bytes in flight between them. */
    private final class Connection {
        private final Channel near;
        private @Nullable Channel far;
        private final List<Flow> flows = new ArrayList<>();

        Connection(Channel near) {
            this.near = near;
        }

        /** The target is not dialled through a cut link; the other end has a connection on which nothing arrives. */
        void proceed() {
            if (far == null && !there.conditions().cut() && !back.conditions().cut()) {
                far = dial();
            }
            flows.forEach(Flow::move);
        }

        private Channel dial() {
            ChannelFuture dialled = new Bootstrap()
                    .group(near.eventLoop())
                    .channel(NioSocketChannel.class)
                    .option(ChannelOption.SO_RCVBUF, RECEIVED_BYTES)
                    .option(ChannelOption.AUTO_READ, false)
                    .option(ChannelOption.TCP_NODELAY, true)
                    .option(ChannelOption.RECVBUF_ALLOCATOR, PIECES)
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(target, ends.source() == null ? null : new InetSocketAddress(ends.source(), 0));
            dialled.addListener(done -> {
                if (done.isSuccess()) {
                    flows.add(new Flow(this, near, dialled.channel(), there));
                    flows.add(new Flow(this, dialled.channel(), near, back));
                    proceed();
                } else {
                    close(true);
                }
            });
            return dialled.channel();
        }

        void close(boolean abruptly) {
            connections.remove(this);
            flows.forEach(Flow::drop);
            for (Channel channel : far == null ? List.of(near) : List.of(near, far)) {
                if (abruptly && channel.isOpen()) {
                    channel.config().setOption(ChannelOption.SO_LINGER, 0);
                }
                channel.close();
            }
        }
    }

    /**
     * One direction of a connection: reads pieces, delays them as the conditions say, and writes them in order.
     * Many pieces can be in flight at the same time.
     */
    private final class Flow extends ChannelInboundHandlerAdapter {
        private final Connection connection;
        private final Channel from;
        private final Channel to;
        private final Direction direction;
        private final ArrayDeque<Piece> pieces = new ArrayDeque<>();
        private long lastArrival = System.nanoTime();
        private boolean reading;
        private @Nullable ScheduledFuture<?> wakeUp;
        private long wakeAt;
        private boolean ended;

        private record Piece(ByteBuf bytes, long arrival) {}

        Flow(Connection connection, Channel from, Channel to, Direction direction) {
            this.connection = connection;
            this.from = from;
            this.to = to;
            this.direction = direction;
            from.pipeline().addLast(this);
        }

        void drop() {
            pieces.forEach(piece -> piece.bytes().release());
            pieces.clear();
        }

        /** Moves what can be moved now, and comes back for the rest. */
        void move() {
            if (direction.conditions().cut() || !to.isActive()) {
                return;
            }
            while (due() && to.isWritable()) {
                to.writeAndFlush(pieces.remove().bytes());
            }
            if (ended && pieces.isEmpty()) {
                // After everything before it was written.
                to.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(done -> connection.close(false));
            } else if (to.isWritable()) {
                // Otherwise the receiver does not read, which stops its sender until the channel is writable again.
                long free = direction.freeAt - QUEUE_NANOS;
                boolean room = !ended && !reading && pieces.size() < MAX_PIECES;
                if (room && free - System.nanoTime() <= 0) {
                    reading = true;
                    from.read();
                } else if (room) {
                    comeBack(free);
                }
                if (!pieces.isEmpty()) {
                    comeBack(pieces.element().arrival());
                }
            }
        }

        private boolean due() {
            return !pieces.isEmpty() && System.nanoTime() - pieces.element().arrival() >= 0;
        }

        private void comeBack(long at) {
            if (wakeUp == null || (at - wakeAt < 0 && wakeUp.cancel(false))) {
                wakeAt = at;
                Runnable again = () -> {
                    wakeUp = null;
                    move();
                };
                wakeUp = from.eventLoop().schedule(again, at - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf piece = (ByteBuf) message;
            int length = piece.readableBytes();
            LinkConditions conditions = direction.conditions();
            long arrival = direction.send(length) + conditions.delayNanos();
            for (int i = 0; i < MAX_LOSSES && random.nextDouble() < conditions.loss(); i++) {
                arrival += RETRANSMISSION_NANOS << i;
            }
            if (random.nextDouble() < conditions.corruption()) {
                int at = piece.readerIndex() + random.nextInt(length);
                piece.setByte(at, piece.getByte(at) ^ (1 << random.nextInt(8)));
            }
            lastArrival = arrival - lastArrival > 0 ? arrival : lastArrival;
            pieces.add(new Piece(piece, lastArrival));
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            reading = false;
            move();
        }

        /** What arrives from the other side can be written again. */
        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            connection.proceed();
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            ended = true;
            move();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            connection.close(true);
        }
    }

    /** One direction of a link. Its connections share the rate. */
    private static final class Direction {
        private LinkConditions lasting = LinkConditions.GOOD;
        private LinkConditions fault = LinkConditions.GOOD;
        /** When everything that was sent has left the sender. */
        private long freeAt = System.nanoTime();

        LinkConditions conditions() {
            return lasting.and(fault);
        }

        /** Sends so many bytes after all others. Returns when they have left the sender. */
        long send(int bytes) {
            long rate = conditions().bytesPerSecond();
            long now = System.nanoTime();
            long begin = freeAt - now > 0 ? freeAt : now;
            freeAt = rate == 0 ? begin : begin + bytes * 1_000_000_000L / rate;
            return freeAt;
        }
    }
}
