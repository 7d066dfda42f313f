package io.concordat.net;

import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.net.internal.handshake.ClientHandshake;
import io.concordat.net.internal.socket.IoLoops;
import io.concordat.net.internal.trust.CurrentEpoch;
import io.concordat.net.internal.trust.Endpoint;
import io.concordat.net.internal.trust.Hello;
import io.concordat.net.internal.trust.Hello.RejectReason;
import io.concordat.net.internal.trust.Security;
import io.concordat.net.internal.trust.SettingValues;
import io.concordat.net.internal.trust.WireCounters;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Dials a port with any key and any hello, and returns the answer: "welcome", or an error code. */
public final class Probe implements AutoCloseable {
    private final IoLoops loops = new IoLoops("probe", 1);
    private final Endpoint endpoint;

    public Probe(Security security) {
        this(security, TestCluster.AGREED);
    }

    Probe(Security security, SortedMap<String, String> agreed) {
        endpoint = new Endpoint(
                1,
                TestCluster.CLUSTER,
                agreed,
                new CurrentEpoch(1, Set.of(), security, Limits.DEFAULTS),
                new WireCounters(),
                SettingValues.AS_TEXT);
    }

    public String dial(InetSocketAddress target, Bytes pinned, Hello hello) throws Exception {
        CompletableFuture<String> answer = new CompletableFuture<>();
        ClientHandshake.Result result = new ClientHandshake.Result() {
            @Override
            public void accepted(ChannelHandlerContext ctx, ClientHandshake dialHello, Hello theirs) {
                answer.complete("welcome");
            }

            @Override
            public void refused(RejectReason refusal) {
                answer.complete(refusal.code().name());
            }
        };
        var bootstrap = loops.client().handler(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel channel) {
                endpoint.dial(
                        channel,
                        pinned == null ? Set.of() : Set.of(pinned),
                        new ClientHandshake(endpoint, hello, result));
            }
        });
        loops.connect(bootstrap, target, cause -> result.refused(ClientHandshake.explain(cause)));
        return answer.get(Recorder.TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        loops.close();
    }
}
