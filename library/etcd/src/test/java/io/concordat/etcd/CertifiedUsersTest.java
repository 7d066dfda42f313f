package io.concordat.etcd;

import static io.concordat.etcd.UsersTest.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.Map;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERUTCTime;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A user without a password, who is known by the common name in a client certificate. */
@Tag("slow")
class CertifiedUsersTest {
    private static final char[] NO_PASSWORD = {};

    @TempDir
    Path home;

    /** It is its own authority, so nobody checks its signature. */
    private static byte[] certificate(KeyPair pair) throws IOException {
        AlgorithmIdentifier signature = new AlgorithmIdentifier(X9ObjectIdentifiers.ecdsa_with_SHA256);
        X500Name name = new X500Name("O=root,CN=shop");
        DERSequence body = sequence(
                new ASN1Integer(1),
                signature,
                name,
                sequence(new DERUTCTime("250101000000Z"), new DERUTCTime("450101000000Z")),
                name,
                SubjectPublicKeyInfo.getInstance(pair.getPublic().getEncoded()));
        return sequence(body, signature, new DERBitString(new byte[64])).getEncoded();
    }

    private static DERSequence sequence(ASN1Encodable... parts) {
        return new DERSequence(parts);
    }

    private String pem(String kind, byte[] content) throws IOException {
        String text = "-----BEGIN " + kind + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END "
                + kind + "-----\n";
        return Files.writeString(home.resolve(kind), text).toString();
    }

    @Test
    void theCommonNameIsTheUserUnlessATokenIsShown() throws Exception {
        KeyPair pair = KeyPairGenerator.getInstance("EC").generateKeyPair();
        byte[] encoded = certificate(pair);
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        Certificate[] chain = {
            CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded))
        };
        store.setKeyEntry("shop", pair.getPrivate(), NO_PASSWORD, chain);
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, NO_PASSWORD);
        String file = pem("CERTIFICATE", encoded);
        Map<String, String> tls = Map.of(
                "etcd.certificate", file,
                "etcd.client-ca", file,
                "etcd.key", pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
        try (EtcdServer server = EtcdServer.start(null, tls);
                UserClient client = new UserClient(NettyChannelBuilder.forAddress("127.0.0.1", server.port())
                        .sslContext(GrpcSslContexts.forClient()
                                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                                .keyManager(keys)
                                .build()))) {
            UsersTest.enable(client);
            ok(client, "UserAdd", "name: 'shop' options { no_password: true }");
            ok(client, "RoleAdd", "name: 'a'");
            ok(client, "RoleGrantPermission", "name: 'a' perm { permType: WRITE key: 'a' }");
            ok(client, "UserGrantRole", "user: 'shop' role: 'a'");
            ok(client, "Put", "key: 'b'");
            assertThat(client.logIn("shop", "")).endsWith("password was given for no password user");
            ok(client, "Put", "key: 'a'");
            assertThat(client.ask("Put", "key: 'b'")).endsWith("permission denied");

            SSLContext context = SSLContext.getInstance("TLS");
            context.init(keys.getKeyManagers(), InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
            HttpClient http = HttpClient.newBuilder().sslContext(context).build();
            assertThat(put(http, server.port(), "YQ==")).isEqualTo(200);
            assertThat(put(http, server.port(), "Yg==")).isEqualTo(403);
        }
    }

    private static int put(HttpClient http, int port, String key) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("https://127.0.0.1:" + port + "/v3/kv/put"))
                .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"" + key + "\"}"))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }
}
