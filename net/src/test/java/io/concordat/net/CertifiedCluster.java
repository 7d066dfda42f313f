package io.concordat.net;

import io.concordat.config.Limits;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.net.internal.trust.Security;
import io.concordat.net.internal.trust.SettingValues;
import io.concordat.transport.Frame;
import io.concordat.transport.Transport.ClientDialer;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A {@link TestCluster} of three whose members and clients may have certificates; null stands for none. */
final class CertifiedCluster implements AutoCloseable {
    static final String WELCOME = "welcome";

    final TestCluster plain = new TestCluster(true, 3);

    Security security(Ed25519Key key, TlsCertificates certificates) {
        return Security.tls(key, plain.trust(), certificates);
    }

    NettyTransport bound(int node, TlsCertificates certificates) {
        NettyTransport.Config usual = plain.config(node);
        return plain.bound(new NettyTransport.Config(
                node,
                usual.cluster(),
                usual.agreed(),
                usual.peerListen(),
                usual.clientListen(),
                usual.peers(),
                security(plain.keys.get(node), certificates),
                usual.limits(),
                1));
    }

    NettyTransport start(int node, TlsCertificates certificates, Recorder recorder) {
        NettyTransport transport = bound(node, certificates);
        transport.start(recorder, recorder);
        return transport;
    }

    /** How the enrolled client fares with node 2: {@link #WELCOME}, or the reason. */
    String dial(TlsCertificates certificates) throws Exception {
        return dial(plain.client, certificates, 2, plain.clientAddresses.get(2));
    }

    String dial(Ed25519Key key, TlsCertificates certificates, int node, InetSocketAddress at) throws Exception {
        CompletableFuture<String> answer = new CompletableFuture<>();
        try (NettyDialer dialer = new NettyDialer(
                new NettyDialer.Config(
                        TestCluster.CLUSTER,
                        new TreeMap<>(),
                        false,
                        new TreeMap<>(Map.of(node, at)),
                        security(key, certificates),
                        Limits.DEFAULTS,
                        1),
                SettingValues.AS_TEXT)) {
            dialer.dial(node, new ClientDialer.Listener() {
                @Override
                public void opened(ClientDialer.Link link) {
                    answer.complete(WELCOME);
                }

                @Override
                public void received(Frame frame) {}

                @Override
                public void closed(String code, String message) {
                    answer.complete(code + ": " + message);
                }
            });
            return answer.get(Recorder.TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
    }

    @Override
    public void close() throws Exception {
        plain.close();
    }
}
