package io.concordat.net.internal.trust;

import io.concordat.bytes.Bytes;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.Release;
import io.concordat.config.Limits;
import io.concordat.error.ErrorCode;
import io.concordat.net.internal.frame.FrameCodec.FrameDecoder;
import io.concordat.net.internal.frame.FrameCodec.FrameEncoder;
import io.concordat.net.internal.tls.CertifiedHandshake;
import io.concordat.net.internal.tls.TlsIdentity;
import io.concordat.net.internal.trust.Hello.ConnectionRole;
import io.concordat.net.internal.trust.Hello.RejectReason;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.Transport.PeerHello;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What all connections of a transport share: identity, trusted keys and limits.
 *
 * @param self our node number, 0 for a client
 * @param configuration the configuration of epoch 0
 */
public record Endpoint(
        int self,
        Bytes cluster,
        SortedMap<String, String> configuration,
        CurrentEpoch current,
        WireCounters counters,
        SettingValues values) {
    /** From the connection's first byte, TLS included, to the other side's hello. */
    public static final long HELLO_MILLIS = 5_000;

    /** The same between members. On a busy machine a new JVM needs longer, and beginning again would cost more. */
    public static final long MEMBER_HELLO_MILLIS = 30_000;

    private static final int CLIENT_TRUSTED_BYTES = 64 << 10;

    public Limits limits() {
        return current.limits();
    }

    public Enrolment enrolment() {
        return current.enrolment();
    }

    public boolean tls() {
        return current.tls();
    }

    /** Why the other side cannot work with this one, whatever its key; null if it can. */
    public @Nullable RejectReason mismatch(Hello theirs) {
        RejectReason foreign = theirs.foreign(cluster);
        RejectReason refusal = foreign == null ? theirs.tooOld() : foreign;
        if (refusal == null && comparesSettings(theirs)) {
            // A client without a configuration accepts that of the node.
            boolean unknown = self == 0 && configuration.isEmpty();
            return theirs.mismatch(
                    cluster, unknown ? theirs.configuration() : configurationLike(theirs.configuration()));
        }
        return refusal;
    }

    /** After the first change the files decide nothing, and a node may no longer have the machines of epoch 0. */
    public boolean comparesSettings(Hello theirs) {
        EpochHistory history = enrolment().history();
        return history == null || (history.epoch() == 0 && theirs.epoch() == 0);
    }

    /** Our configuration, with each setting written as in {@code theirs} where both mean the same. */
    private SortedMap<String, String> configurationLike(SortedMap<String, String> theirs) {
        SortedMap<String, String> ours = new TreeMap<>(configuration);
        Stream.concat(configuration.keySet().stream(), theirs.keySet().stream())
                .filter(key -> values.same(key, configuration.get(key), theirs.get(key)))
                .forEach(key -> ours.compute(key, (unused, value) -> theirs.get(key)));
        return ours;
    }

    public Hello hello(ConnectionRole role, int toNode, @Nullable Lane lane, long attempt, PeerHello facts) {
        Enrolment enrolment = enrolment();
        return new Hello(
                Hello.MIN_VERSION,
                Hello.MAX_VERSION,
                cluster,
                role,
                self,
                toNode,
                lane,
                attempt,
                facts,
                enrolment.epoch() == 0 ? configuration : Collections.emptySortedMap(),
                current.publicKey(),
                enrolment.epoch(),
                Bytes.EMPTY,
                Release.NUMBER);
    }

    /** Dials a node that must prove one of the {@code pinned} keys, unless the cluster is insecure. */
    public void dial(Channel channel, Set<Bytes> pinned, ChannelHandler first) {
        open(channel, (identity, frames) -> identity.dial(channel, pinned, frames), first);
    }

    /** Dials whoever listens. Nothing that it sends may be trusted without a proof. */
    public void dialAnyKey(Channel channel, ChannelHandler first) {
        open(channel, (identity, frames) -> identity.dial(channel, null, frames), first);
    }

    /** Accepts a connection; its handshake is computed by {@code handshakes}. */
    public void accept(Channel channel, Executor handshakes, ChannelHandler first) {
        open(channel, (identity, frames) -> identity.accept(channel, handshakes, frames), first);
    }

    private void open(Channel channel, BiFunction<TlsIdentity, FrameDecoder, SslHandler> secure, ChannelHandler first) {
        TlsIdentity identity = current.identity();
        FrameDecoder frames = new FrameDecoder(limits().helloBytes(), CLIENT_TRUSTED_BYTES);
        if (identity == null) {
            channel.pipeline().addLast(frames);
        } else {
            SslHandler tls = secure.apply(identity, frames);
            // The handler of the hello has the one timer, which covers TLS too.
            tls.setHandshakeTimeoutMillis(0);
            tls.setCloseNotifyFlushTimeout(500, TimeUnit.MILLISECONDS);
        }
        channel.pipeline().addLast("hello", first);
    }

    /** Ends the handshake: frames may be longer, and go to {@code next}. On the event loop. */
    public static void establish(
            ChannelHandlerContext ctx, ChannelHandler hello, IntSupplier frameBytes, ChannelHandler next) {
        ctx.pipeline().get(FrameDecoder.class).limit(frameBytes);
        ctx.pipeline().replace(hello, "established", next);
    }

    /** Why the certificates of an accepted connection do not suffice; null if they do. */
    public static @Nullable RejectReason uncertified(Channel channel, boolean member) {
        return CertifiedHandshake.of(channel)
                .map(handshake -> handshake.refusal(member))
                .map(why -> new RejectReason(ErrorCode.WRONG_IDENTITY, why))
                .orElse(null);
    }

    /** The key that the other side has proved on this connection; empty without TLS. */
    public static Optional<Bytes> provenKey(Channel channel) {
        Optional<CertifiedHandshake> certified = CertifiedHandshake.of(channel).filter(CertifiedHandshake::agreed);
        if (certified.isPresent()) {
            return certified.get().provenKey();
        }
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        return tls == null ? Optional.empty() : TlsIdentity.provenKey(tls);
    }

    public static void write(Channel channel, Frame frame) {
        channel.writeAndFlush(FrameEncoder.encode(channel.alloc(), frame));
    }

    public static void writeAndClose(Channel channel, Frame frame) {
        stopReading(channel);
        channel.writeAndFlush(FrameEncoder.encode(channel.alloc(), frame)).addListener(ChannelFutureListener.CLOSE);
    }

    public static void stopReading(Channel channel) {
        FrameDecoder decoder = channel.pipeline().get(FrameDecoder.class);
        if (decoder != null) {
            decoder.end();
        }
    }
}
