package io.concordat.etcd.internal.port;

import com.google.protobuf.Message;
import io.concordat.etcd.internal.exchange.Call;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.EtcdException;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerKeepAliveHandler;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Answers the requests of one HTTP/1.1 connection, one after the other: the JSON gateway, and the plain pages. */
final class Gateway extends SimpleChannelInboundHandler<FullHttpRequest> {
    /** Room for the largest request in base64. */
    private static final int MAX_BODY_BYTES = 3 << 20;

    private static final int MAX_PIPELINED = 16;
    private static final Pattern API = Pattern.compile("/v3(?:beta|alpha)?/(.*)");
    private static final Pattern NOT_SUPPORTED =
            Pattern.compile("cluster/member/(add|remove|update|promote)|maintenance/downgrade");

    private final Map<String, Call<?>> calls;
    private final Function<String, Optional<FullHttpResponse>> pages;
    private final AnswerBudget answers;
    private final Deque<FullHttpRequest> waiting = new ArrayDeque<>();
    private @Nullable HttpExchange running;
    private boolean busy;

    private Gateway(
            Map<String, Call<?>> calls, Function<String, Optional<FullHttpResponse>> pages, AnswerBudget answers) {
        super(false);
        this.calls = calls;
        this.pages = pages;
        this.answers = answers;
    }

    /** Returns what adds the handlers of HTTP/1.1 to a connection. {@code pages} answers a GET by its path. */
    static Consumer<ChannelPipeline> handlers(
            List<Call<?>> calls, Function<String, Optional<FullHttpResponse>> pages, AnswerBudget answers) {
        Map<String, Call<?>> byPath = new HashMap<>();
        calls.forEach(call -> call.paths().forEach(path -> byPath.put(path, call)));
        return pipeline -> pipeline.addLast(
                new HttpServerCodec(),
                new HttpServerKeepAliveHandler(),
                new Bodies(),
                new Gateway(byPath, pages, answers));
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, FullHttpRequest request) {
        waiting.add(request);
        if (waiting.size() > MAX_PIPELINED) {
            ChannelFuture unused = context.close();
        } else {
            next(context.channel());
        }
    }

    private void next(Channel channel) {
        FullHttpRequest request = busy ? null : waiting.poll();
        if (request == null) {
            return;
        }
        busy = true;
        try {
            route(channel, request).ifPresent(response -> after(channel.writeAndFlush(response)));
        } catch (EtcdException e) {
            after(channel.writeAndFlush(GatewayJson.response(e)));
        } finally {
            request.release();
        }
    }

    /** The next request waits until the client has taken this response. */
    private void after(ChannelFuture written) {
        written.addListener(done -> {
            closeExchange();
            busy = false;
            next(written.channel());
        });
    }

    /** Empty if a call has begun, which answers by itself. */
    private Optional<FullHttpResponse> route(Channel channel, FullHttpRequest request) {
        if (request.decoderResult().isFailure()) {
            FullHttpResponse refusal =
                    GatewayJson.response(new EtcdException(EtcdException.INVALID_ARGUMENT, "Bad Request"));
            HttpUtil.setKeepAlive(refusal, false);
            return Optional.of(refusal);
        }
        String path = new QueryStringDecoder(request.uri()).rawPath();
        Matcher api = API.matcher(path);
        Call<?> call = api.matches() ? calls.get(api.group(1)) : null;
        if (call == null) {
            if (api.matches() && NOT_SUPPORTED.matcher(api.group(1)).matches()) {
                throw new EtcdException(EtcdException.UNIMPLEMENTED, "Method not found: " + path);
            }
            FullHttpResponse page =
                    pages.apply(path).orElseThrow(() -> new EtcdException(EtcdException.NOT_FOUND, "Not Found"));
            boolean reads =
                    request.method().equals(HttpMethod.GET) || request.method().equals(HttpMethod.HEAD);
            return Optional.of(reads ? page : wrongMethod("GET"));
        } else if (!request.method().equals(HttpMethod.POST)) {
            return Optional.of(wrongMethod("POST"));
        }
        List<Message> requests =
                GatewayJson.requests(request.content().toString(StandardCharsets.UTF_8), call.request());
        HttpExchange exchange = new HttpExchange(channel, call, request.headers(), answers, this::after);
        running = exchange;
        exchange.start(requests);
        return Optional.empty();
    }

    private static FullHttpResponse wrongMethod(String allowed) {
        String body = GatewayJson.of(new EtcdException(EtcdException.UNIMPLEMENTED, "Method Not Allowed"));
        FullHttpResponse response = GatewayJson.response(HttpResponseStatus.METHOD_NOT_ALLOWED, body);
        response.headers().set(HttpHeaderNames.ALLOW, allowed);
        return response;
    }

    private void closeExchange() {
        HttpExchange exchange = running;
        running = null;
        if (exchange != null) {
            exchange.close();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (running != null && context.channel().isWritable()) {
            running.writable();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        waiting.forEach(FullHttpRequest::release);
        waiting.clear();
        closeExchange();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        LoggerFactory.getLogger(Gateway.class).debug("a connection to the etcd gateway has failed", cause);
        ChannelFuture unused = context.close();
    }

    /** Collects a body, and answers one that is too large with etcd's error. */
    private static final class Bodies extends HttpObjectAggregator {
        Bodies() {
            super(MAX_BODY_BYTES);
        }

        @Override
        protected @Nullable Object newContinueResponse(HttpMessage start, int most, ChannelPipeline pipeline) {
            Object response = super.newContinueResponse(start, most, pipeline);
            if (response instanceof FullHttpResponse full
                    && full.status().equals(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE)) {
                full.release();
                return GatewayJson.response(EtcdError.TOO_LARGE.exception());
            }
            return response;
        }

        @Override
        protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage oversized) {
            ChannelFuture unused = context.writeAndFlush(GatewayJson.response(EtcdError.TOO_LARGE.exception()));
        }
    }
}
