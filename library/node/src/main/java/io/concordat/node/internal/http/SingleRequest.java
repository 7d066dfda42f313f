package io.concordat.node.internal.http;

import io.concordat.bytes.Bytes;
import io.concordat.pacing.internal.PortBudget;
import io.concordat.text.internal.Logs;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.CodecException;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Answers the first request of a connection and closes it. Netty's decoder bounds the size of the request. */
final class SingleRequest extends SimpleChannelInboundHandler<HttpObject> {
    private static final Logger LOG = Logs.of(SingleRequest.class);
    private static final int REQUEST_SECONDS = 5;
    private static final int ANSWER_SECONDS = 30;
    /** The status page shows texts of other members. Even as markup, they could run and load nothing. */
    private static final String OWN_FILES_ONLY = "default-src 'none'; script-src 'self'; style-src 'self';"
            + " connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'";

    /** The number of connections bounds answers up to this size, so a probe is never refused. */
    private static final int SMALL_BYTES = 16 << 10;

    private final Function<String, CompletableFuture<Answer>> pages;
    private final PortBudget.Account account;
    private @Nullable Future<?> deadline;
    private @Nullable HttpRequest request;
    private @Nullable CompletableFuture<Answer> awaited;

    record Answer(int status, String type, Bytes body) {
        Answer(int status, String type, String body) {
            this(status, type, Bytes.wrap(body.getBytes(StandardCharsets.UTF_8)));
        }

        static Answer text(int status, String line) {
            return new Answer(status, "text/plain; charset=utf-8", line + "\n");
        }
    }

    SingleRequest(Function<String, CompletableFuture<Answer>> pages, PortBudget.Account account) {
        super(HttpObject.class);
        this.pages = pages;
        this.account = account;
    }

    @Override
    public void channelActive(ChannelHandlerContext ctx) {
        closeAfter(ctx, REQUEST_SECONDS);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        cancelDeadline();
        account.close();
        if (awaited != null) {
            awaited.cancel(false);
        }
    }

    private void closeAfter(ChannelHandlerContext ctx, int seconds) {
        cancelDeadline();
        deadline = ctx.executor().schedule(() -> close(ctx), seconds, TimeUnit.SECONDS);
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }

    private static void close(ChannelHandlerContext ctx) {
        ChannelFuture unused = ctx.close();
    }

    /** A body is read and dropped: closing with unread bytes would reset the connection and lose the answer. */
    @Override
    protected void channelRead0(ChannelHandlerContext ctx, HttpObject part) {
        if (awaited != null) {
            return;
        }
        if (part instanceof HttpRequest head) {
            request = head;
        }
        if (part.decoderResult().isFailure()) {
            sendWhenDone(ctx, refusal(400, "the request is malformed or too long"));
        } else if (part instanceof LastHttpContent && request != null) {
            sendWhenDone(ctx, answer(request));
        }
    }

    private CompletableFuture<Answer> answer(HttpRequest asked) {
        if (!asked.method().equals(HttpMethod.GET) && !asked.method().equals(HttpMethod.HEAD)) {
            return refusal(405, "only GET");
        }
        try {
            return pages.apply(String.valueOf(new URI(asked.uri()).getPath()));
        } catch (URISyntaxException e) {
            return refusal(400, "the path is malformed");
        }
    }

    private static CompletableFuture<Answer> refusal(int status, String line) {
        return CompletableFuture.completedFuture(Answer.text(status, line));
    }

    private void sendWhenDone(ChannelHandlerContext ctx, CompletableFuture<Answer> answer) {
        awaited = answer;
        // Reading on would close the connection of a client that has shut down only its output.
        ctx.channel().config().setAutoRead(false);
        closeAfter(ctx, ANSWER_SECONDS);
        Future<?> unused = answer.whenCompleteAsync(
                (done, failure) -> {
                    if (!ctx.channel().isActive()) {
                        return;
                    }
                    if (failure == null) {
                        send(ctx, done);
                    } else {
                        exceptionCaught(ctx, failure);
                    }
                },
                ctx.executor());
    }

    /** The codec leaves out the body of an answer to HEAD. */
    private void send(ChannelHandlerContext ctx, Answer answer) {
        byte[] body = answer.body().backingArray();
        // One page passes in any case, because an overloaded node is the one whose metrics matter.
        if (body.length > SMALL_BYTES && !account.takeIfFirstOrFitting(PortBudget.Use.PAGES, body.length)) {
            send(ctx, Answer.text(503, "too many answers wait to be read; try again later"));
            return;
        }
        closeAfter(ctx, ANSWER_SECONDS);
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(answer.status()), Unpooled.wrappedBuffer(body));
        response.headers()
                .set("Content-Type", answer.type())
                .setInt("Content-Length", body.length)
                .set("Allow", "GET, HEAD")
                .set("Cache-Control", "no-store")
                .set("X-Content-Type-Options", "nosniff")
                .set("Content-Security-Policy", OWN_FILES_ONLY)
                .set("Connection", "close");
        ChannelFuture unused = ctx.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (!(cause instanceof IOException || cause instanceof CodecException)) {
            LOG.warn("An HTTP request has failed, and its connection is closed.", cause);
        }
        close(ctx);
    }
}
