package io.concordat.net;

import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.net.internal.frame.FrameCodec.FrameDecoder;
import io.concordat.net.internal.guest.GuestExchange;
import io.concordat.net.internal.guest.GuestHandshake;
import io.concordat.net.internal.handshake.ClientHandshake;
import io.concordat.net.internal.handshake.GuestRefused;
import io.concordat.net.internal.handshake.GuestService;
import io.concordat.net.internal.handshake.HandshakeRateLimiter;
import io.concordat.net.internal.handshake.PendingHandshakes;
import io.concordat.net.internal.keys.ClusterSecret;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.net.internal.socket.IoLoops;
import io.concordat.net.internal.socket.ListenAddress;
import io.concordat.net.internal.tls.Renewals;
import io.concordat.net.internal.tls.TlsIdentity;
import io.concordat.net.internal.trust.Endpoint;
import io.concordat.net.internal.trust.WireCounters;
import io.concordat.platform.internal.DescriptorBudget;
import io.concordat.platform.internal.DescriptorBudget.Port;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ImmediateEventExecutor;
import io.netty.util.concurrent.ImmediateExecutor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The connections of a process that has the secret and no cluster yet: see {@link GuestService}. Thread-safe. */
public final class GuestTransport implements AutoCloseable {
    /** An answer holds the certificates of all epochs. Memory is taken only as its bytes arrive. */
    private static final int ANSWER_BYTES = 32 << 20;

    private static final int TRUSTED_BYTES = 64 << 10;

    private final ClusterSecret secret;
    private final Bytes own;
    private final TlsIdentity identity;
    private final IoLoops loops;
    private final ChannelGroup channels = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE, true);

    public GuestTransport(ClusterSecret secret, Ed25519Key key, @Nullable TlsCertificates certificates) {
        this.secret = secret;
        this.own = key.publicKey();
        this.identity = new TlsIdentity(key, certificates);
        this.loops = new IoLoops("io-guest", 1);
        Renewals.follow(certificates, loops);
    }

    /**
     * Answers other guests until {@link #close}.
     *
     * @throws java.io.UncheckedIOException around a {@link java.net.BindException}, if the port cannot be opened
     */
    public void listen(InetSocketAddress wanted, GuestService.Answers answers) {
        InetSocketAddress address = ListenAddress.resolve(wanted, InetAddress::getAllByName);
        GuestService service = new GuestService(secret, answers);
        WireCounters counters = new WireCounters();
        PendingHandshakes pending = new PendingHandshakes(
                () -> DescriptorBudget.ofProcess().forAnonymous(Port.PEER, Limits.DEFAULTS.halfOpenConnections()),
                counters);
        HandshakeRateLimiter pace = new HandshakeRateLimiter(Limits.DEFAULTS::handshakesPerSecond, loops.next());
        ChannelFuture bound = loops.server(Port.PEER)
                .option(ChannelOption.AUTO_READ, true)
                .childHandler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        pending.enter(channel);
                        channel.closeFuture().addListener(closed -> pending.leave(channel));
                        channel.pipeline().addLast(pace.turn(channel));
                        GuestHandshake handshake = new GuestHandshake(service, counters);
                        FrameDecoder frames = new FrameDecoder(Limits.DEFAULTS.helloBytes(), TRUSTED_BYTES);
                        open(channel, identity.accept(channel, ImmediateExecutor.INSTANCE, frames), handshake);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw ListenAddress.notBound(address, bound.cause());
        }
        channels.add(bound.channel());
    }

    /** Tries the addresses of the host until one accepts. Fails with an exception whose message is the reason. */
    public CompletableFuture<Bytes> ask(InetSocketAddress target, Bytes question) {
        CompletableFuture<Bytes> answer = new CompletableFuture<>();
        ClusterSecret verbatim = secret.verbatim().orElse(null);
        CompletableFuture<?> unused = ask(target, new Asked(secret, question))
                .exceptionallyCompose(failure -> verbatim != null && GuestService.meansOtherSecret(failure)
                        ? ask(target, new Asked(verbatim, question))
                        : CompletableFuture.failedFuture(failure))
                .whenComplete((received, failure) -> {
                    if (failure == null) {
                        answer.complete(received);
                    } else {
                        answer.completeExceptionally(
                                failure instanceof CompletionException ? failure.getCause() : failure);
                    }
                });
        return answer;
    }

    private record Asked(ClusterSecret secret, Bytes question) {}

    private CompletableFuture<Bytes> ask(InetSocketAddress target, Asked question) {
        CompletableFuture<Bytes> answer = new CompletableFuture<>();
        CompletableFuture<?> unused = loops.names()
                .resolve(target.getHostString())
                .whenComplete((found, failure) -> {
                    if (failure == null) {
                        connect(found.iterator(), target.getPort(), question, answer);
                    } else {
                        answer.completeExceptionally(failure);
                    }
                });
        return answer;
    }

    private void connect(Iterator<InetAddress> addresses, int port, Asked question, CompletableFuture<Bytes> answer) {
        CompletableFuture<Bytes> here = new CompletableFuture<>();
        CompletableFuture<?> unused = here.whenComplete((received, failure) -> {
            if (failure == null) {
                answer.complete(received);
            } else if (addresses.hasNext() && !(failure instanceof GuestRefused)) {
                connect(addresses, port, question, answer);
            } else {
                answer.completeExceptionally(failure);
            }
        });
        Bootstrap bootstrap = loops.client().handler(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                open(
                        channel,
                        identity.dial(channel, null, new FrameDecoder(ANSWER_BYTES, TRUSTED_BYTES)),
                        new GuestExchange(question.secret, own, question.question, here));
            }
        });
        loops.connect(
                bootstrap,
                new InetSocketAddress(addresses.next(), port),
                cause -> here.completeExceptionally(new IOException(shortened(cause), cause)));
    }

    /** Netty adds the address. */
    private static String shortened(Throwable cause) {
        String reason = ClientHandshake.explain(cause).message();
        return reason.contains("Connection refused") ? "connection refused" : reason;
    }

    private void open(Channel channel, SslHandler tls, ChannelHandler last) {
        channels.add(channel);
        Future<?> timeout = channel.eventLoop()
                .schedule(
                        () -> {
                            Future<?> unused = channel.close();
                        },
                        2 * Endpoint.HELLO_MILLIS,
                        TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> timeout.cancel(false));
        tls.setHandshakeTimeout(Endpoint.HELLO_MILLIS, TimeUnit.MILLISECONDS);
        channel.pipeline().addLast(last);
    }

    /** Open questions fail. The port is free when this returns. */
    @Override
    public void close() {
        Future<?> unused = channels.close();
        loops.close();
    }
}
