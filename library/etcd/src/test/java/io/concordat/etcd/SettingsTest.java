package io.concordat.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.concordat.error.StartRefused;
import io.concordat.etcd.internal.wire.Maintenance.HealthCheckRequest;
import io.concordat.etcd.internal.wire.Maintenance.HealthCheckResponse;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Who may reach the port. */
@Tag("slow")
class SettingsTest {
    private static final char[] PASSWORD = "password".toCharArray();

    @TempDir
    static Path home;

    private static KeyStore identity;
    private static Map<String, String> tls;

    /** One self-signed certificate is the server's, the client's and the authority. */
    @BeforeAll
    static void makeCertificate() throws Exception {
        Path store = home.resolve("store.p12");
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-keystore", store.toString()));
        command.addAll(
                List.of("-genkeypair -alias a -keyalg EC -dname CN=test -ext san=ip:127.0.0.1 -storepass password"
                        .split(" ", -1)));
        assertThat(new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(home.resolve("log").toFile())
                        .start()
                        .waitFor())
                .isZero();
        identity = KeyStore.getInstance(store.toFile(), PASSWORD);
        tls = Map.of(
                "etcd.certificate",
                        pem("CERTIFICATE", identity.getCertificate("a").getEncoded()),
                "etcd.key", pem("PRIVATE KEY", identity.getKey("a", PASSWORD).getEncoded()));
    }

    private static String pem(String kind, byte[] content) throws IOException {
        String text = "-----BEGIN " + kind + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END "
                + kind + "-----\n";
        return Files.writeString(home.resolve(kind + ".pem"), text).toString();
    }

    private static Map<String, String> with(Map<String, String> settings, String key, String value) {
        Map<String, String> more = new HashMap<>(settings);
        more.put(key, value);
        return more;
    }

    private static void assertRefused(Map<String, String> settings, String text) {
        assertThatThrownBy(() -> EtcdServer.start(null, settings).close())
                .isInstanceOf(StartRefused.class)
                .hasMessageContaining(text);
    }

    @Test
    void beyondLoopbackThePortNeedsTlsAndClientCertificates() {
        assertRefused(Map.of("etcd.listen", "0.0.0.0:0"), "etcd.plain = true");
        assertRefused(Map.of("etcd.listen", "0.0.0.0:0", "etcd.any-client", "true"), "without TLS");
        assertRefused(with(with(tls, "etcd.listen", "0.0.0.0:0"), "etcd.plain", "true"), "etcd.any-client = true");
    }

    @Test
    void wrongSettingsAreNamed() throws IOException {
        assertRefused(Map.of("etcd.certificate", tls.get("etcd.certificate")), "both etcd.certificate and etcd.key");
        assertRefused(with(tls, "etcd.key", "missing.pem"), "etcd.key names missing.pem");
        assertRefused(with(tls, "etcd.key", tls.get("etcd.certificate")), "PKCS #8");
        assertRefused(Map.of("etcd.advertise", "a:2379"), "NODE=URL");
        assertRefused(Map.of("etcd.listen", "127.0.0.1:99999"), "etcd.listen");
        assertRefused(Map.of("etcd.quota", "much"), "'much' is not a size");
        assertRefused(Map.of("etcd.qouta", "1MiB"), "perhaps etcd.quota");
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertRefused(Map.of("etcd.listen", "127.0.0.1:" + taken.getLocalPort()), "cannot be opened");
        }
    }

    @Test
    void aQuotaTakesEffectOrIsRefused() throws Exception {
        Map<String, String> large = Map.of("etcd.quota", "224MiB");
        try (EtcdServer server = EtcdServer.start(null, large)) {
            assertThat(server.node().configuration().settings().values())
                    .containsEntry("limits.state-bytes-per-client", "256MiB");
        }
        assertRefused(with(large, "limits.state-bytes", "64MiB"), "has the effect of 56MiB");
        assertThatThrownBy(() -> EtcdServer.start(home.resolve("new"), large).close())
                .hasMessageContaining("limits.state-bytes-per-client=256MiB");
    }

    @Test
    void healthIsReportedOnlyForTheServicesOfThePort() throws Exception {
        try (EtcdServer server = EtcdServer.start(null, Map.of());
                RawClient client = new RawClient(server.port())) {
            Function<String, String> health = service -> client.ask(
                    "grpc.health.v1.Health/Check",
                    HealthCheckRequest.getDefaultInstance(),
                    "service: '" + service + "'",
                    HealthCheckResponse.getDefaultInstance());
            assertThat(List.of(health.apply(""), health.apply("etcdserverpb.KV")))
                    .allMatch(answer -> answer.startsWith("status: "));
            assertThat(health.apply("etcdserverpb.K")).startsWith("NOT_FOUND");
        }
    }

    @Test
    void withAnAuthorityOnlyClientsWithACertificateAreServed() throws Exception {
        KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
        keys.init(identity, PASSWORD);
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(identity);
        try (EtcdServer server = EtcdServer.start(null, with(tls, "etcd.client-ca", tls.get("etcd.certificate")));
                RawClient known = new RawClient(NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                        .sslContext(GrpcSslContexts.forClient()
                                .trustManager(trust)
                                .keyManager(keys)
                                .build()));
                RawClient unknown = new RawClient(NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                        .sslContext(
                                GrpcSslContexts.forClient().trustManager(trust).build()));
                RawClient plain = new RawClient(server.port())) {
            assertThat(List.of(unknown.put("key: 'a'"), plain.put("key: 'a'")))
                    .allMatch(answer -> answer.startsWith("UN"));
            assertThat(known.put("a", ByteString.copyFrom(new byte[500_000]))).isEqualTo(2);

            // This client offers HTTP/2 too, as curl does.
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
            HttpRequest members = HttpRequest.newBuilder(
                            URI.create("https://127.0.0.1:" + server.port() + "/v3/cluster/member/list"))
                    .POST(HttpRequest.BodyPublishers.noBody())
                    .build();
            assertThat(HttpClient.newBuilder()
                            .sslContext(context)
                            .build()
                            .send(members, HttpResponse.BodyHandlers.ofString())
                            .body())
                    .contains("https://127.0.0.1:" + server.port());
        }
    }
}
