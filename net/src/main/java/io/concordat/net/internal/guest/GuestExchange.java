package io.concordat.net.internal.guest;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.error.ErrorCode;
import io.concordat.net.internal.handshake.ClientHandshake;
import io.concordat.net.internal.handshake.GuestRefused;
import io.concordat.net.internal.handshake.GuestService;
import io.concordat.net.internal.keys.ClusterSecret;
import io.concordat.net.internal.keys.ClusterSecret.Direction;
import io.concordat.net.internal.trust.Endpoint;
import io.concordat.net.internal.trust.Hello.RejectReason;
import io.concordat.transport.Frame;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** The guest's side of one connection to a {@link GuestService}. */
public final class GuestExchange extends ChannelInboundHandlerAdapter {
    private final ClusterSecret secret;
    private final Bytes own;
    private final Bytes question;
    private final CompletableFuture<Bytes> answer;
    private Bytes theirs = Bytes.EMPTY;
    private Bytes proof = Bytes.EMPTY;

    public GuestExchange(ClusterSecret secret, Bytes own, Bytes question, CompletableFuture<Bytes> answer) {
        this.secret = secret;
        this.own = own;
        this.question = question;
        this.answer = answer;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake) {
            theirs = Endpoint.provenKey(ctx.channel()).orElse(Bytes.EMPTY);
            if (handshake.isSuccess() && !theirs.isEmpty()) {
                proof = secret.proof(Direction.QUESTION, own, theirs, question);
                Endpoint.write(ctx.channel(), Frame.of(Frame.Kind.ADMIN, 0, proof, question));
            } else {
                RejectReason why = handshake.isSuccess() ? null : ClientHandshake.explain(handshake.cause());
                if (why != null && why.code() == ErrorCode.WRONG_IDENTITY) {
                    answer.completeExceptionally(new GuestRefused(why.message()));
                }
                fail(ctx, "no TLS handshake with a node of Concordat");
            }
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws MalformedException {
        if (!(message instanceof Frame frame)) {
            return;
        }
        Bytes received = frame.joinedPayload();
        if (frame.kind() == Frame.Kind.REJECT) {
            answer.completeExceptionally(
                    new GuestRefused(RejectReason.decode(frame.header()).message()));
        } else if (frame.kind() == Frame.Kind.ADMIN_REPLY
                && ClusterSecret.same(
                        frame.header(), secret.proof(Direction.ANSWER, theirs, own, Bytes.concat(proof, received)))) {
            answer.complete(received);
        }
        fail(ctx, "its answer does not prove the secret");
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        fail(ctx, "it closed the connection without an answer");
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        fail(ctx, ClientHandshake.explain(cause).message());
    }

    /** Ends the connection. An earlier result stays. */
    private void fail(ChannelHandlerContext ctx, String why) {
        answer.completeExceptionally(new IOException(why));
        Endpoint.stopReading(ctx.channel());
        Future<?> unused = ctx.close();
    }
}
