package io.concordat.net.internal.handshake;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.error.ErrorCode;
import io.concordat.net.internal.keys.ClusterSecret;
import io.concordat.net.internal.keys.ClusterSecret.Direction;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.net.internal.tls.CertifiedHandshake;
import io.concordat.net.internal.trust.Endpoint;
import io.concordat.net.internal.trust.Hello.RejectReason;
import io.concordat.transport.Frame;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.security.cert.Certificate;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Answers guests: processes that have no enrolled key and prove the cluster's secret. A guest's connection has one
 * ADMIN frame in place of the hello, and one ADMIN_REPLY. The header of each is the proof, and the payload the message.
 */
public record GuestService(ClusterSecret secret, Answers answers) {
    public static final RejectReason NO_SECRET = new RejectReason(ErrorCode.WRONG_IDENTITY, "it runs without a secret");

    private static final String OTHER_SECRET = "the secrets differ";

    /** Called on an event loop, and only for a question with a valid proof. */
    @FunctionalInterface
    public interface Answers {
        Bytes to(Bytes question) throws MalformedException;
    }

    public static boolean meansOtherSecret(Throwable failure) {
        return failure instanceof GuestRefused && OTHER_SECRET.equals(failure.getMessage());
    }

    /** Answers and ends the connection, or returns why the question is refused. */
    public @Nullable RejectReason serve(Channel channel, Frame frame) throws MalformedException {
        // A guest may be a client. A node among them needs its certificate for the first hello.
        RejectReason uncertified = Endpoint.uncertified(channel, false);
        if (uncertified != null) {
            return uncertified;
        }
        Bytes guest = Endpoint.provenKey(channel).orElse(null);
        Bytes own = ownKey(channel).orElse(null);
        if (guest == null || own == null) {
            return NO_SECRET;
        }
        Bytes question = frame.joinedPayload();
        if (!ClusterSecret.same(frame.header(), secret.proof(Direction.QUESTION, guest, own, question))) {
            return new RejectReason(ErrorCode.WRONG_IDENTITY, OTHER_SECRET);
        }
        Bytes answer = answers.to(question);
        Bytes proof = secret.proof(Direction.ANSWER, own, guest, Bytes.concat(frame.header(), answer));
        Future<?> unread = channel.eventLoop()
                .schedule(
                        () -> {
                            Future<?> unused = channel.close();
                        },
                        Endpoint.HELLO_MILLIS,
                        TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> unread.cancel(false));
        Endpoint.writeAndClose(channel, Frame.of(Frame.Kind.ADMIN_REPLY, 0, proof, answer));
        return null;
    }

    /** From the connection, because a node may have changed its key since the handshake. */
    private static Optional<Bytes> ownKey(Channel channel) {
        Optional<Bytes> certified = CertifiedHandshake.of(channel).map(CertifiedHandshake::ownKey);
        if (certified.isPresent()) {
            return certified;
        }
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        Certificate[] chain = tls == null ? null : tls.engine().getSession().getLocalCertificates();
        return chain == null ? Optional.empty() : Ed25519Key.rawPublicKey(chain[0].getPublicKey());
    }
}
