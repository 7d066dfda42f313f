package io.concordat.etcd.internal.port;

import io.concordat.etcd.internal.exchange.Call;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.AbstractHttp2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.DefaultHttp2LocalFlowController;
import io.netty.handler.codec.http2.DefaultHttp2RemoteFlowController;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionEncoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.UniformStreamByteDistributor;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * One HTTP/2 connection. gRPC is spoken on Netty's codec directly, because grpc-java encodes each response whole, and
 * tells nothing of a request until it is complete.
 */
final class GrpcProtocol extends Http2ConnectionHandler implements Protocol {
    private static final int MAX_CALLS = 16_384;
    private static final int WINDOW_BYTES = 1 << 20;
    private static final int MAX_HEADER_BYTES = 64 << 10;
    private static final int SMALL_BYTES = 1 << 10;
    /** A silent client gets a ping after this time, and is disconnected if it stays silent as long again. */
    private static final int IDLE_SECONDS = 150;

    private final Connection connection;
    private final GrpcCalls calls;
    /** Bytes that the codec has taken since it has last passed something on. It may keep them as headers. */
    private long swallowed;

    private GrpcProtocol(Builder builder, Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder) {
        super(decoder, encoder, builder.settings());
        this.connection = builder.connection;
        this.calls = new GrpcCalls(connection, builder.calls, this);
        decoder.frameListener(calls);
        connection().addListener(calls);
    }

    /** {@code calls}: by their paths in HTTP/2. */
    static void install(Connection connection, Map<String, Call<?>> calls) {
        connection
                .channel
                .pipeline()
                .addLast(new IdleStateHandler(IDLE_SECONDS, 0, 0), new Builder(connection, calls).handler());
    }

    @Override
    public void forEachCall(Consumer<Exchange> visitor) {
        calls.forEach(visitor);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) throws Exception {
        super.handlerAdded(context);
        decoder()
                .flowController()
                .incrementWindowSize(
                        connection().connectionStream(), WINDOW_BYTES - Http2CodecUtil.DEFAULT_WINDOW_SIZE);
        context.flush();
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) throws Exception {
        int before = in.readableBytes();
        long frames = calls.frames();
        super.decode(context, in, out);
        swallowed = frames == calls.frames() ? swallowed + before - in.readableBytes() : 0;
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
        super.channelReadComplete(context);
        settle(context);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) throws Exception {
        super.channelWritabilityChanged(context);
        settle(context);
    }

    /** Refusals and answers to pings are outside flow control, so a client that does not read is not read either. */
    private void settle(ChannelHandlerContext context) {
        long halfFrame = actualReadableBytes() == 0 ? 0 : internalBuffer().capacity();
        long halfHeaders = swallowed < SMALL_BYTES ? 0 : 2 * Math.min(swallowed, MAX_HEADER_BYTES);
        connection.pause(!context.channel().isWritable());
        connection.buffers(halfFrame + context.channel().bytesBeforeWritable(), halfHeaders);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (!(event instanceof IdleStateEvent idle)) {
            super.userEventTriggered(context, event);
        } else if (idle.isFirst()) {
            ChannelFuture unused = encoder().writePing(context, false, 0, context.newPromise());
            context.flush();
        } else {
            connection.cut();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) throws Exception {
        if (Http2CodecUtil.getEmbeddedHttp2Exception(cause) != null) {
            super.exceptionCaught(context, cause);
        } else {
            connection.failed(cause);
        }
    }

    private static final class Builder extends AbstractHttp2ConnectionHandlerBuilder<GrpcProtocol, Builder> {
        private final Connection connection;
        private final Map<String, Call<?>> calls;

        Builder(Connection connection, Map<String, Call<?>> calls) {
            this.connection = connection;
            this.calls = calls;
        }

        Http2Settings settings() {
            return initialSettings();
        }

        GrpcProtocol handler() {
            Http2Connection state = new DefaultHttp2Connection(true);
            // The budget bounds what a connection sends, so a call that waits does not hold up the others.
            state.local().flowController(new DefaultHttp2LocalFlowController(state, 0.5f, true));
            UniformStreamByteDistributor turns = new UniformStreamByteDistributor(state);
            turns.minAllocationChunk(Http2CodecUtil.DEFAULT_MAX_FRAME_SIZE);
            state.remote().flowController(new DefaultHttp2RemoteFlowController(state, turns));
            return connection(state)
                    .initialSettings(new Http2Settings()
                            .initialWindowSize(WINDOW_BYTES)
                            .maxConcurrentStreams(MAX_CALLS)
                            .maxHeaderListSize(MAX_HEADER_BYTES))
                    // Clients cancel, and the port refuses, thousands of calls a second.
                    .decoderEnforceMaxRstFramesPerWindow(0, 0)
                    .encoderEnforceMaxRstFramesPerWindow(0, 0)
                    .gracefulShutdownTimeoutMillis(0)
                    .build();
        }

        @Override
        protected GrpcProtocol build(
                Http2ConnectionDecoder decoder, Http2ConnectionEncoder encoder, Http2Settings settings) {
            return new GrpcProtocol(this, decoder, encoder);
        }
    }
}
