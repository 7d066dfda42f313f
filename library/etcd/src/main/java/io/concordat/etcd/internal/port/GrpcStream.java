package io.concordat.etcd.internal.port;

import io.concordat.etcd.internal.state.EtcdException;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** The server's side of one HTTP/2 stream, in gRPC's terms. Nothing is flushed. Confined to the loop. */
final class GrpcStream {
    static final AsciiString CONTENT_TYPE = AsciiString.cached("application/grpc");

    private static final AsciiString STATUS = AsciiString.cached("grpc-status");
    private static final AsciiString MESSAGE = AsciiString.cached("grpc-message");
    private static final AsciiString SUCCESS = AsciiString.cached("0");
    /** Clients limit the size of trailers, most to 8 KiB. */
    private static final int MAX_MESSAGE_CHARS = 2_000;

    private final Http2ConnectionHandler http2;
    private final ChannelHandlerContext context;
    private final Http2Stream stream;
    private boolean begun;

    GrpcStream(Http2ConnectionHandler http2, ChannelHandlerContext context, Http2Stream stream) {
        this.http2 = http2;
        this.context = context;
        this.stream = stream;
    }

    /** Lets the client send so many bytes more. */
    void consumed(int bytes) {
        try {
            if (bytes > 0 && http2.decoder().flowController().consumeBytes(stream, bytes)) {
                context.flush();
            }
        } catch (Http2Exception e) {
            http2.onError(context, false, e);
        }
    }

    int window() {
        return http2.encoder().flowController().windowSize(stream);
    }

    ChannelFuture write(ByteBuf data) {
        if (!begun) {
            begun = true;
            ChannelFuture unused = headers(head(HttpResponseStatus.OK), false);
        }
        return http2.encoder().writeData(context, stream.id(), data, 0, false, context.newPromise());
    }

    /** {@code error}: null for success. */
    void finish(@Nullable EtcdException error) {
        finish(begun ? new DefaultHttp2Headers(false) : head(HttpResponseStatus.OK), error);
    }

    /** For a request that is none of gRPC. */
    void reject(HttpResponseStatus status, String why) {
        finish(head(status), new EtcdException(EtcdException.INTERNAL, why));
    }

    private void finish(Http2Headers trailers, @Nullable EtcdException error) {
        trailers.set(STATUS, error == null ? SUCCESS : Integer.toString(error.status()));
        if (error != null) {
            trailers.set(MESSAGE, percentEncoded(error.text()));
        }
        headers(trailers, true).addListener(written -> {
            // The client need not send the rest of its request, and the stream is not kept for it.
            if (written.isSuccess() && stream.state().remoteSideOpen()) {
                context.executor().execute(this::reset);
            }
        });
    }

    private void reset() {
        if (stream.state().remoteSideOpen()) {
            ChannelFuture unused =
                    http2.resetStream(context, stream.id(), Http2Error.NO_ERROR.code(), context.newPromise());
            context.flush();
        }
    }

    private static Http2Headers head(HttpResponseStatus status) {
        return new DefaultHttp2Headers(false)
                .status(status.codeAsText())
                .set(HttpHeaderNames.CONTENT_TYPE, CONTENT_TYPE);
    }

    private ChannelFuture headers(Http2Headers headers, boolean last) {
        return http2.encoder().writeHeaders(context, stream.id(), headers, 0, last, context.newPromise());
    }

    private static String percentEncoded(String text) {
        StringBuilder encoded = new StringBuilder();
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            if (encoded.length() >= MAX_MESSAGE_CHARS) {
                break;
            } else if (each >= ' ' && each <= '~' && each != '%') {
                encoded.append((char) each);
            } else {
                encoded.append('%').append(HexFormat.of().withUpperCase().toHexDigits(each));
            }
        }
        return encoded.toString();
    }
}
