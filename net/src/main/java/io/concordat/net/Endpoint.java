package io.concordat.net;

import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.net.FrameCodec.FrameDecoder;
import io.concordat.net.FrameCodec.FrameEncoder;
import io.concordat.net.Hello.ConnectionRole;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.Lane;
import io.concordat.transport.Transport.PeerHello;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ImmediateExecutor;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * What all connections of a transport share: identity, trusted keys and limits.
 *
 * @param self our node number, 0 for a client
 */
record Endpoint(
        int self,
        Bytes cluster,
        SortedMap<String, String> configuration,
        Security security,
        Limits limits,
        WireCounters counters,
        SettingValues values) {
    /** From the connection's first byte, TLS included, to the other side's hello. */
    static final long HELLO_MILLIS = 5_000;

    private static final int CLIENT_TRUSTED_BYTES = 64 << 10;

    /** Our configuration, with each setting written as in {@code theirs} where both mean the same. */
    SortedMap<String, String> configurationLike(SortedMap<String, String> theirs) {
        SortedMap<String, String> ours = new TreeMap<>(configuration);
        Stream.concat(configuration.keySet().stream(), theirs.keySet().stream())
                .filter(key -> values.same(key, configuration.get(key), theirs.get(key)))
                .forEach(key -> ours.compute(key, (unused, value) -> theirs.get(key)));
        return ours;
    }

    Hello hello(ConnectionRole role, int toNode, @Nullable Lane lane, long attempt, PeerHello facts) {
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
                configuration,
                security.publicKey());
    }

    /** Dials a node; {@code pinned} is its key, null when insecure. */
    void dial(Channel channel, @Nullable Bytes pinned, ChannelHandler first) {
        TlsIdentity identity = security.identity();
        // Without a pinned key, an impossible one makes the handshake fail.
        SSLEngine engine = identity == null ? null : identity.dialling(pinned == null ? Bytes.EMPTY : pinned);
        open(channel, engine, ImmediateExecutor.INSTANCE, first);
    }

    /** Accepts a connection; its handshake is computed by {@code handshakes}. */
    void accept(Channel channel, Executor handshakes, ChannelHandler first) {
        TlsIdentity identity = security.identity();
        SSLEngine engine = identity == null ? null : identity.accepting();
        open(channel, engine, handshakes, first);
    }

    private void open(Channel channel, @Nullable SSLEngine engine, Executor handshakes, ChannelHandler first) {
        ChannelPipeline pipeline = channel.pipeline();
        if (engine != null) {
            SslHandler tls = new SslHandler(engine, handshakes);
            tls.setHandshakeTimeout(HELLO_MILLIS, TimeUnit.MILLISECONDS);
            tls.setCloseNotifyFlushTimeout(500, TimeUnit.MILLISECONDS);
            pipeline.addLast("tls", tls);
        }
        pipeline.addLast("frames", new FrameDecoder(limits.helloBytes(), CLIENT_TRUSTED_BYTES));
        pipeline.addLast("hello", first);
    }

    /** Ends the handshake: frames may be longer, and go to {@code next}. On the event loop. */
    static void establish(ChannelHandlerContext ctx, ChannelHandler hello, int frameBytes, ChannelHandler next) {
        ctx.pipeline().get(FrameDecoder.class).limit(frameBytes);
        ctx.pipeline().replace(hello, "established", next);
    }

    /** The key proved in the TLS handshake; empty without TLS. */
    static Optional<Bytes> provenKey(Channel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        return tls == null ? Optional.empty() : TlsIdentity.provenKey(tls);
    }

    static void write(Channel channel, Frame frame) {
        channel.writeAndFlush(FrameEncoder.encode(channel.alloc(), frame));
    }

    static void writeAndClose(Channel channel, Frame frame) {
        stopReading(channel);
        channel.writeAndFlush(FrameEncoder.encode(channel.alloc(), frame)).addListener(ChannelFutureListener.CLOSE);
    }

    static void stopReading(Channel channel) {
        FrameDecoder decoder = channel.pipeline().get(FrameDecoder.class);
        if (decoder != null) {
            decoder.end();
        }
    }
}
