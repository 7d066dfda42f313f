package io.concordat.net.internal.handshake;

import io.concordat.bytes.Bytes;
import io.concordat.error.ErrorCode;
import io.concordat.net.internal.socket.IoLoops;
import io.concordat.net.internal.trust.Endpoint;
import io.concordat.net.internal.trust.Hello;
import io.concordat.net.internal.trust.Hello.RejectReason;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.group.ChannelGroup;
import java.net.InetSocketAddress;
import java.util.Iterator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens connections to nodes by their numbers. Thread-safe.
 *
 * @param ownAddress for {@link Hello#address}
 */
public record Connector(
        Endpoint endpoint, IoLoops loops, ChannelGroup channels, NodeAddresses addresses, Supplier<Bytes> ownAddress) {
    /** Tries each address of the receiver of {@code hello}, and reports one result. */
    public void connect(Hello hello, ClientHandshake.Result result) {
        Iterator<InetSocketAddress> targets =
                addresses.of(hello.toNode(), endpoint.enrolment()).iterator();
        if (targets.hasNext()) {
            connect(hello.from(ownAddress.get()), result, targets, null);
        } else {
            result.refused(new RejectReason(ErrorCode.CONNECTION_LOST, "node " + hello.toNode() + " has no address"));
        }
    }

    private void connect(
            Hello hello,
            ClientHandshake.Result result,
            Iterator<InetSocketAddress> targets,
            @Nullable RejectReason earlier) {
        InetSocketAddress target = targets.next();
        ClientHandshake.Result atTarget = new ClientHandshake.Result() {
            @Override
            public void accepted(ChannelHandlerContext ctx, ClientHandshake handshake, Hello theirs) {
                if (theirs.node() == hello.toNode()) {
                    addresses.reached(hello.toNode(), target);
                }
                result.accepted(ctx, handshake, theirs);
            }

            @Override
            public void refused(RejectReason refusal) {
                RejectReason best = earlier != null && refusal.code() == ErrorCode.CONNECTION_LOST ? earlier : refusal;
                if (targets.hasNext() && refusal.code() != ErrorCode.BUSY) {
                    connect(hello, result, targets, best);
                } else {
                    result.refused(best);
                }
            }

            @Override
            public void unresolved(RejectReason refusal) {
                if (earlier == null && !targets.hasNext()) {
                    result.unresolved(refusal);
                } else {
                    refused(refusal);
                }
            }
        };
        new ConnectAttempt(endpoint, loops, channels, hello, atTarget).start(target);
    }
}
