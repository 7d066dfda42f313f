package io.concordat.etcd.internal.port;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reads the first bytes of a connection, and gives way to the handlers of gRPC or of HTTP/1.1. */
final class ProtocolSwitch extends ByteToMessageDecoder {
    private static final int HTTP2 = ('P' << 24) | ('R' << 16) | ('I' << 8) | ' ';
    private static final long FIRST_BYTES_SECONDS = 30;

    private final Connection connection;
    private final Runnable grpc;
    private final Runnable http;
    private @Nullable Future<?> timeout;

    /** {@code grpc} and {@code http} add their handlers. */
    ProtocolSwitch(Connection connection, Runnable grpc, Runnable http) {
        this.connection = connection;
        this.grpc = grpc;
        this.http = http;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        timeout = context.executor().schedule(connection::cut, FIRST_BYTES_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (in.readableBytes() >= Integer.BYTES) {
            (in.getInt(in.readerIndex()) == HTTP2 ? grpc : http).run();
            // That passes on the bytes that this handler has kept.
            context.pipeline().remove(this);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        connection.failed(cause);
    }
}
