package io.concordat.etcd.internal.port;

import io.concordat.etcd.internal.exchange.Call;
import io.concordat.etcd.internal.state.EtcdException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.AsciiString;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/** Turns the streams of one HTTP/2 connection into calls. Confined to its loop. */
final class GrpcCalls extends Http2EventAdapter {
    private final Connection connection;
    private final Map<String, Call<?>> byPath;
    private final Http2ConnectionHandler http2;
    private final IntObjectMap<GrpcExchange> running = new IntObjectHashMap<>();
    private int newestStream;
    private long frames;

    GrpcCalls(Connection connection, Map<String, Call<?>> byPath, Http2ConnectionHandler http2) {
        this.connection = connection;
        this.byPath = byPath;
        this.http2 = http2;
    }

    void forEach(Consumer<Exchange> visitor) {
        List.copyOf(running.values()).forEach(visitor);
    }

    /** Counts the frames that show the client to be outside a block of headers. */
    long frames() {
        return frames;
    }

    @Override
    public void onPingRead(ChannelHandlerContext context, long data) {
        frames++;
    }

    @Override
    public void onWindowUpdateRead(ChannelHandlerContext context, int id, int increment) {
        frames++;
    }

    @Override
    public void onHeadersRead(
            ChannelHandlerContext context,
            int id,
            Http2Headers headers,
            int dependency,
            short weight,
            boolean exclusive,
            int padding,
            boolean last) {
        // Later headers of a stream are trailers.
        if (id > newestStream) {
            newestStream = id;
            begin(id, new GrpcStream(http2, context, http2.connection().stream(id)), headers);
        }
        int unused = onDataRead(context, id, Unpooled.EMPTY_BUFFER, 0, last);
    }

    private void begin(int id, GrpcStream stream, Http2Headers headers) {
        String path = String.valueOf(headers.path());
        CharSequence type = headers.get(HttpHeaderNames.CONTENT_TYPE, "");
        String encoding = headers.get("grpc-encoding", "identity").toString();
        Call<?> call = byPath.get(path);
        if (!AsciiString.regionMatches(type, true, 0, GrpcStream.CONTENT_TYPE, 0, GrpcStream.CONTENT_TYPE.length())) {
            stream.reject(HttpResponseStatus.UNSUPPORTED_MEDIA_TYPE, "HTTP/2 is for gRPC; the gateway speaks HTTP/1.1");
        } else if (!HttpMethod.POST.asciiName().contentEquals(headers.method())) {
            stream.reject(HttpResponseStatus.METHOD_NOT_ALLOWED, "a call of gRPC is a POST");
        } else if (call == null) {
            stream.finish(
                    new EtcdException(EtcdException.UNIMPLEMENTED, "Method not found: " + path.replaceFirst("/", "")));
        } else if (!encoding.equals("identity") && !encoding.equals("gzip")) {
            stream.finish(new EtcdException(
                    EtcdException.UNIMPLEMENTED,
                    "grpc: Decompressor is not installed for grpc-encoding \"" + encoding + "\""));
        } else {
            CallHeaders wanted =
                    CallHeaders.ofGrpc(connection.channel, name -> Objects.toString(headers.get(name), null));
            GrpcExchange exchange = new GrpcExchange(connection, call, wanted, stream, encoding.equals("gzip"));
            running.put(id, exchange);
            exchange.admit();
            exchange.receive(exchange::open);
        }
    }

    /** A call gives the window for its data back by itself. */
    @Override
    public int onDataRead(ChannelHandlerContext context, int id, ByteBuf data, int padding, boolean last) {
        frames++;
        GrpcExchange exchange = running.get(id);
        if (exchange == null) {
            return data.readableBytes() + padding;
        }
        exchange.data(data, last);
        return padding;
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
        GrpcExchange exchange = running.remove(stream.id());
        if (exchange != null) {
            exchange.close();
        }
    }
}
