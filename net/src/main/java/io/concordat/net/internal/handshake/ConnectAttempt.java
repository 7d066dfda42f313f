package io.concordat.net.internal.handshake;

import io.concordat.error.ErrorCode;
import io.concordat.net.internal.socket.IoLoops;
import io.concordat.net.internal.trust.Endpoint;
import io.concordat.net.internal.trust.Hello;
import io.concordat.net.internal.trust.Hello.RejectReason;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.group.ChannelGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Tries the addresses of a node one after the other, until the node answers at one. Reports one result. */
final class ConnectAttempt {
    private final Endpoint endpoint;
    private final IoLoops loops;
    private final ChannelGroup channels;
    private final Hello hello;
    private final ClientHandshake.Result result;

    ConnectAttempt(
            Endpoint endpoint, IoLoops loops, ChannelGroup channels, Hello hello, ClientHandshake.Result result) {
        this.endpoint = endpoint;
        this.loops = loops;
        this.channels = channels;
        this.hello = hello;
        this.result = result;
    }

    void start(InetSocketAddress target) {
        CompletableFuture<?> unused = loops.names()
                .resolve(target.getHostString())
                .whenComplete((found, failure) -> {
                    if (failure == null) {
                        connect(target, found.iterator(), null);
                    } else if (failure instanceof UnknownHostException) {
                        result.unresolved(ClientHandshake.explain(failure));
                    } else {
                        result.refused(ClientHandshake.explain(failure));
                    }
                });
    }

    private void connect(InetSocketAddress target, Iterator<InetAddress> addresses, @Nullable RejectReason earlier) {
        InetAddress address = addresses.next();
        ClientHandshake.Result atAddress = new ClientHandshake.Result() {
            @Override
            public void accepted(ChannelHandlerContext ctx, ClientHandshake handshake, Hello theirs) {
                loops.names().reached(target.getHostString(), address);
                result.accepted(ctx, handshake, theirs);
            }

            @Override
            public void refused(RejectReason refusal) {
                // The answer of a node explains more than an address where nothing listens.
                RejectReason best = earlier != null && refusal.code() == ErrorCode.CONNECTION_LOST ? earlier : refusal;
                if (addresses.hasNext() && refusal.code() != ErrorCode.BUSY) {
                    connect(target, addresses, best);
                } else {
                    result.refused(best);
                }
            }
        };
        new ClientHandshake(endpoint, hello, atAddress)
                .dial(loops, channels, new InetSocketAddress(address, target.getPort()));
    }
}
