package io.concordat.etcd.internal.port;

import io.concordat.etcd.internal.exchange.Call;
import io.concordat.etcd.internal.state.EtcdException;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Answers the requests of one HTTP/1.1 connection, one after the other: the JSON gateway, and the plain pages. A
 * refusal is sent at once, and the rest of its body is read and dropped.
 */
final class Gateway extends SimpleChannelInboundHandler<HttpObject> implements Protocol {
    private static final Pattern API = Pattern.compile("/v3(?:beta|alpha)?/(.*)");
    private static final Pattern NOT_SUPPORTED =
            Pattern.compile("cluster/member/(add|remove|update|promote)|maintenance/downgrade");

    private final Connection connection;
    private final Map<String, Call<?>> calls;
    private final Pages pages;
    private final RequestDecoder decoder;
    private @Nullable HttpExchange running;
    private boolean keepsAlive;
    private boolean received;
    private boolean answered;

    private Gateway(Connection connection, Map<String, Call<?>> calls, Pages pages) {
        this.connection = connection;
        this.calls = calls;
        this.pages = pages;
        this.decoder = new RequestDecoder(connection);
    }

    /** {@code calls}: by their paths after the version. */
    static void install(Connection connection, Map<String, Call<?>> calls, Pages pages) {
        Gateway gateway = new Gateway(connection, calls, pages);
        connection.channel.pipeline().addLast(gateway.decoder, gateway);
    }

    @Override
    public void forEachCall(Consumer<Exchange> visitor) {
        if (running != null) {
            visitor.accept(running);
        }
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
        if (part instanceof HttpRequest request) {
            begin(request);
        } else if (part.decoderResult().isFailure()) {
            connection.failed(part.decoderResult().cause());
        } else if (running != null) {
            running.content(((HttpContent) part).content(), part instanceof LastHttpContent);
        }
        if (part instanceof LastHttpContent) {
            received = true;
            nextIfDone();
        }
    }

    private void begin(HttpRequest request) {
        answered = false;
        // The decoder reads nothing after a request that it does not understand.
        received = request.decoderResult().isFailure();
        HttpReply reply = HttpReply.to(request);
        keepsAlive = reply.keepsAlive();
        Page page;
        try {
            page = received ? badRequest() : route(request, reply);
        } catch (IllegalArgumentException wrongEscape) {
            page = badRequest();
        }
        if (HttpUtil.is100ContinueExpected(request)) {
            if (running != null && !running.hasEnded()) {
                ChannelFuture unused = write("HTTP/1.1 100 Continue\r\n\r\n");
            } else {
                // The client may send its body now, or the next request.
                received = true;
                keepsAlive = false;
            }
        }
        if (page != null) {
            finish((keepsAlive ? reply : reply.closing()).whole(page));
        }
    }

    private static Page badRequest() {
        return Page.of(new EtcdException(EtcdException.INVALID_ARGUMENT, "Bad Request"));
    }

    /** Null if a call has begun, which answers by itself. */
    private @Nullable Page route(HttpRequest request, HttpReply reply) {
        QueryStringDecoder target = new QueryStringDecoder(request.uri());
        Matcher api = API.matcher(target.path());
        Call<?> call = api.matches() ? calls.get(api.group(1)) : null;
        if (call == null && api.matches() && NOT_SUPPORTED.matcher(api.group(1)).matches()) {
            return Page.of(new EtcdException(EtcdException.UNIMPLEMENTED, "Method not found: " + target.path()));
        } else if (call == null) {
            Page page = pages.at(target.path(), target.parameters());
            if (page == null) {
                return Page.of(new EtcdException(EtcdException.NOT_FOUND, "Not Found"));
            }
            return request.method().equals(HttpMethod.GET) || reply.headOnly() ? page : Page.wrongMethod("GET");
        } else if (!request.method().equals(HttpMethod.POST)) {
            return Page.wrongMethod("POST");
        }
        HttpReply form = call.streams() ? reply.ofStream() : reply;
        keepsAlive = form.keepsAlive();
        CallHeaders headers = CallHeaders.ofGateway(connection.channel, request.headers()::get);
        HttpExchange exchange = new HttpExchange(connection, call, headers, form, this::finish);
        running = exchange;
        exchange.expect(HttpUtil.getContentLength(request, 0L));
        return null;
    }

    private ChannelFuture write(String text) {
        connection.flushSoon();
        return connection.channel.write(
                text.isEmpty() ? Unpooled.EMPTY_BUFFER : ByteBufUtil.writeUtf8(connection.channel.alloc(), text));
    }

    /** The next request waits until the client has taken this response. */
    private void finish(String last) {
        write(last).addListener(written -> {
            closeExchange();
            answered = true;
            nextIfDone();
        });
    }

    private void nextIfDone() {
        if (received && answered && keepsAlive) {
            decoder.next();
        } else if (received && answered) {
            ChannelFuture unused = connection.channel.close();
        }
    }

    private void closeExchange() {
        HttpExchange exchange = running;
        running = null;
        if (exchange != null) {
            exchange.close();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        closeExchange();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        connection.failed(cause);
    }
}
