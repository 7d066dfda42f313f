package io.concordat.etcd.internal.port;

import com.google.protobuf.Message;
import io.concordat.etcd.internal.exchange.Call;
import io.concordat.etcd.internal.exchange.Credentials;
import io.concordat.etcd.internal.exchange.Receiver;
import io.concordat.etcd.internal.exchange.Responder;
import io.concordat.etcd.internal.state.EtcdError;
import io.concordat.etcd.internal.state.EtcdException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One call through the JSON gateway. The body holds all its requests. A stream has one chunk for each response. */
final class HttpExchange implements Responder {
    private final Channel channel;
    private final Call<?> call;
    private final boolean needsLeader;
    private final Credentials credentials;
    private final AnswerBudget answers;
    /** Gets the write of the response's end. */
    private final Consumer<ChannelFuture> finished;

    private Iterator<Message> requests = Collections.emptyIterator();
    private @Nullable Receiver<Message> receiver;
    private volatile boolean ended;

    HttpExchange(
            Channel channel,
            Call<?> call,
            HttpHeaders headers,
            AnswerBudget answers,
            Consumer<ChannelFuture> finished) {
        this.channel = channel;
        this.call = call;
        this.needsLeader = headers.contains("Grpc-Metadata-hasleader", "true", true);
        this.credentials = ClientNames.of(headers, channel);
        this.answers = answers;
        this.finished = finished;
    }

    /** On the channel's thread, like {@link #writable} and {@link #close}. */
    void start(List<Message> all) {
        if (call.streams()) {
            HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
            head.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/json");
            HttpUtil.setTransferEncodingChunked(head, true);
            ChannelFuture unused = channel.writeAndFlush(head);
        }
        requests = (call.streams() ? all : all.subList(0, 1)).iterator();
        receiver = call.open(this);
        next();
    }

    private void next() {
        Receiver<Message> open = receiver;
        if (open != null && requests.hasNext()) {
            open.received(requests.next());
            if (!requests.hasNext()) {
                open.halfClosed();
            }
        }
    }

    void writable() {
        if (receiver != null) {
            receiver.writable();
        }
    }

    void close() {
        ended = true;
        Receiver<Message> open = receiver;
        receiver = null;
        if (open != null) {
            open.closed();
        }
    }

    @Override
    public boolean ready() {
        return !ended && channel.isWritable();
    }

    @Override
    public synchronized void send(Message response) {
        if (ended) {
            return;
        } else if (call.streams()) {
            chunk("{\"result\":" + GatewayJson.of(response) + "}");
            return;
        }
        // The text exists as a string and as bytes, and base64 adds a third.
        int size = response.getSerializedSize();
        AnswerBudget.Charge charge =
                size > AnswerBudget.LARGE_BYTES ? answers.admit(3L * size, () -> Connections.cut(channel)) : null;
        if (size > AnswerBudget.LARGE_BYTES && charge == null) {
            end(EtcdError.TIMED_OUT.exception());
            return;
        }
        try {
            finish(GatewayJson.response(HttpResponseStatus.OK, GatewayJson.of(response)), charge);
        } catch (RuntimeException e) {
            release(charge);
            throw e;
        }
    }

    private static void release(AnswerBudget.@Nullable Charge charge) {
        if (charge != null) {
            charge.release();
        }
    }

    private void chunk(String json) {
        ByteBuf line = Unpooled.wrappedBuffer((json + "\n").getBytes(StandardCharsets.UTF_8));
        ChannelFuture unused = write(new DefaultHttpContent(line));
    }

    /**
     * Netty writes at once on the channel's thread, and queues on others. So a write from there could overtake earlier
     * ones, unless it is queued too.
     */
    private ChannelFuture write(Object message) {
        if (!call.streams() || !channel.eventLoop().inEventLoop()) {
            return channel.writeAndFlush(message);
        }
        ChannelPromise written = channel.newPromise();
        channel.eventLoop().execute(() -> {
            ChannelFuture unused = channel.writeAndFlush(message, written);
        });
        return written;
    }

    @Override
    public synchronized void end(@Nullable EtcdException error) {
        if (ended) {
            return;
        } else if (!call.streams()) {
            finish(GatewayJson.response(Objects.requireNonNull(error, "a call without a response")), null);
            return;
        } else if (error != null) {
            chunk(GatewayJson.inStream(error));
        }
        finish(LastHttpContent.EMPTY_LAST_CONTENT, null);
    }

    private void finish(Object last, AnswerBudget.@Nullable Charge charge) {
        ended = true;
        finished.accept(write(last).addListener(done -> release(charge)));
    }

    @Override
    public void demand() {
        channel.eventLoop().execute(this::next);
    }

    @Override
    public Credentials credentials() {
        return credentials;
    }

    @Override
    public boolean needsLeader() {
        return needsLeader;
    }
}
