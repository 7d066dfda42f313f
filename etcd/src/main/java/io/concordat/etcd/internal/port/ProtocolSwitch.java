package io.concordat.etcd.internal.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Reads the first bytes of a connection. HTTP/2 is handed to gRPC, anything else to the handlers of HTTP/1.1. gRPC
 * gets the socket itself, without a relay, so its flow control sees a client that does not read.
 */
final class ProtocolSwitch extends ByteToMessageDecoder {
    private static final int HTTP2 = ('P' << 24) | ('R' << 16) | ('I' << 8) | ' ';
    private static final long FIRST_BYTES_SECONDS = 30;

    private final Consumer<Channel> grpc;
    private final Consumer<ChannelPipeline> http;
    private @Nullable Future<?> timeout;
    private boolean handedOver;

    /** {@code grpc} gets a channel that is not registered, as if it had just been accepted. */
    ProtocolSwitch(Consumer<Channel> grpc, Consumer<ChannelPipeline> http) {
        this.grpc = grpc;
        this.http = http;
    }

    @Override
    public void channelRegistered(ChannelHandlerContext context) {
        context.fireChannelRegistered();
        if (handedOver) {
            // Removing this handler passes on the bytes that it has kept.
            context.executor().execute(() -> {
                if (!context.isRemoved()) {
                    context.pipeline().remove(this);
                    context.channel().config().setAutoRead(true);
                }
            });
        } else {
            timeout = context.executor()
                    .schedule(() -> Connections.cut(context.channel()), FIRST_BYTES_SECONDS, TimeUnit.SECONDS);
            context.channel().closeFuture().addListener(closed -> stopTimeout());
        }
    }

    private void stopTimeout() {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (handedOver || in.readableBytes() < Integer.BYTES) {
            return;
        }
        stopTimeout();
        if (in.getInt(in.readerIndex()) == HTTP2) {
            handedOver = true;
            Channel channel = context.channel();
            channel.config().setAutoRead(false);
            channel.deregister().addListener(done -> grpc.accept(channel));
        } else {
            http.accept(context.pipeline());
            context.pipeline().remove(this);
        }
    }

    /** A failed handshake or a reset: there is nobody to answer. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LoggerFactory.getLogger(ProtocolSwitch.class).debug("a connection to the etcd port has failed", cause);
        ChannelFuture unused = context.close();
    }
}
