package io.concordat.node;

import static io.concordat.node.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.Concordat;
import io.concordat.NodeBuilder;
import io.concordat.api.Node;
import io.concordat.bytes.Bytes;
import io.concordat.client.MemberAddress;
import io.concordat.error.StartRefused;
import io.concordat.net.internal.keys.SecretFile;
import io.concordat.node.internal.forming.FormingNode;
import io.concordat.node.internal.process.PortAllocator;
import io.concordat.remote.ClientBuilder;
import io.concordat.remote.ConcordatAdmin;
import io.concordat.remote.ConcordatClient;
import io.concordat.services.counter.CounterClient.CounterResult.Value;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The settings of certificates reach every connection that members and clients open. */
@Tag("slow")
class CertifiedMembersTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration LIFE = Duration.ofDays(90);
    private static final Duration LEFT = Duration.ofDays(5);

    @TempDir
    Path home;

    private final List<Node> members = new ArrayList<>();
    private final int port = PortAllocator.freeRun(30);
    private final String peers = "a=127.0.0.1:" + port;
    private final Map<String, String> tls = new HashMap<>();
    private Path secret;

    @BeforeEach
    void writeFiles() throws Exception {
        KeyPair authority = KeyPairGenerator.getInstance("EC").generateKeyPair();
        KeyPair own = KeyPairGenerator.getInstance("EC").generateKeyPair();
        String both = certificate("member", own, authority)
                + pem("PRIVATE KEY", own.getPrivate().getEncoded());
        Files.writeString(home.resolve("ca.pem"), certificate("company", authority, authority));
        tls.put("tls.ca", home.resolve("ca.pem").toString());
        tls.put(
                "tls.certificate",
                Files.writeString(home.resolve("own.pem"), both).toString());
        tls.put("tls.require", "all");
        secret = home.resolve("secret");
        SecretFile.create(secret, "s".repeat(32));
    }

    @AfterEach
    void close() {
        members.forEach(Node::close);
    }

    @Test
    @Tag("nightly")
    void aClusterThatRequiresCertificatesGrowsBySecretAndByToken() throws Exception {
        Node first = start(forming("a"));
        Node second = start(forming("b=127.0.0.1:" + (port + 10)));
        eventually("the second member votes", () -> voters(first) == 2);
        try (ConcordatAdmin admin = administrator()) {
            JoinToken token = Invitations.invite(
                    admin, new MemberAddress("127.0.0.1", port + 20, port + 21), Duration.ofHours(1), true);
            assertThatThrownBy(() -> Invitations.join(token, home.resolve("c"), Map.of(), TIMEOUT))
                    .hasMessageContaining("[next: Set tls.ca.]");
            Invitations.join(token, home.resolve("c"), tls, TIMEOUT);
            Node third = start(Concordat.node(home.resolve("c")));
            eventually("the third member votes", () -> voters(first) == 3);
            admin.rotateKey(second.id());
            assertThat(submit(second) + submit(third)).isEqualTo("12");
        }
        // It has no settings, and takes those of the node.toml beside it.
        assertServes(ConcordatClient.connect(home.resolve("c/client.toml"), home.resolve("c/cluster.toml"), TIMEOUT));

        members.remove(2).close();
        Files.delete(home.resolve("own.pem"));
        assertThatThrownBy(ClusterRecovery.of(home.resolve("c")).host("ledger", Tally::new)::run)
                .hasMessageContaining("other members are running");
    }

    @Test
    void aMemberThatRequiresCertificatesServesTheClientsThatHaveThem() throws Exception {
        Node first = start(forming("a"));
        assertThat(submit(first)).isEqualTo("1");
        assertThatThrownBy(() -> ConcordatClient.connectToPeers(peers, secret, TIMEOUT))
                .hasMessageEndingWith("requires certificates, and has one from 'CN=company' [next: Set tls.ca.]");
        try (ConcordatAdmin admin = administrator()) {
            SecretFile.create(
                    home.resolve("client.toml"),
                    admin.addUnrestrictedClient("shop") + "[tls]\nca = 'ca.pem'\ncertificate = 'own.pem'\n");
        }
        assertServes(ConcordatClient.connect(home.resolve("client.toml"), home.resolve("a/cluster.toml"), TIMEOUT));
        assertThatARefusedClientRecovers();
        SimpleMeterRegistry registry = new SimpleMeterRegistry();
        new NodeMetrics(first).bindTo(registry);
        assertThat(registry.get("concordat.certificate.remaining.seconds")
                        .gauge()
                        .value())
                .isBetween(LEFT.minusDays(1).toSeconds() * 1.0, LEFT.toSeconds() * 1.0);
        assertThat(registry.get("concordat.certificate.renewal.overdue").gauge().value())
                .isOne();
        assertThat(registry.get("concordat.certificate.expired").gauge().value())
                .isZero();
        assertThat(((FormingNode) first).running().join().metrics().values())
                .as("what the status page shows of its own member")
                .isNotEmpty()
                .allMatch(own -> own.getCertificates().getWarning().contains("expires at"));
        eventually("an overdue renewal leaves the member ready", first::ready);
        assertThat(registry.get("concordat.connections.without.certificate")
                        .gauge()
                        .value())
                .isZero();
    }

    @Test
    void settingsThatCannotWorkStopTheStart() throws Exception {
        assertThatThrownBy(() -> forming("a").set("tls.key", "lost.pem").start())
                .isInstanceOf(StartRefused.class)
                .hasMessageContaining("there is no file " + home.resolve("a/lost.pem"));
        new ClusterInit(home.resolve("plain"), "raft", 1, List.of("127.0.0.1"), port, Map.of(), true).write();
        NodeBuilder insecure = Concordat.node(home.resolve("plain/node-1"));
        assertThatThrownBy(insecure.set("tls.require", "members")::start)
                .hasMessageContaining("tls.ca is missing beside tls.require");
        assertThatThrownBy(insecure.set("tls.ca", "ca.pem")::start).hasMessageContaining("tls.certificate is missing");
        tls.forEach(insecure::set);
        assertThatThrownBy(insecure::start).hasMessageContaining("the cluster was created without TLS");
    }

    private void assertThatARefusedClientRecovers() throws Exception {
        KeyPair other = KeyPairGenerator.getInstance("EC").generateKeyPair();
        Path trusted = Files.writeString(home.resolve("trusted.pem"), certificate("company", other, other));
        try (ConcordatClient client = ClientBuilder.files(home.resolve("client.toml"), home.resolve("a/cluster.toml"))
                .set("tls.ca", trusted.toString())
                .connect()) {
            assertThatThrownBy(() -> client.counters().add("y", 1).join().orThrow())
                    .hasMessageContaining("the node is not trusted")
                    .hasMessageNotContaining("revoked");
            Files.writeString(trusted, Files.readString(home.resolve("ca.pem")));
            eventually(
                    "the client is served", () -> client.counters().add("y", 1).join() instanceof Value);
        }
    }

    private ConcordatAdmin administrator() {
        ClientBuilder builder = ClientBuilder.peers(peers, secret).timeout(TIMEOUT);
        tls.forEach(builder::set);
        return builder.connectAsAdmin();
    }

    private NodeBuilder forming(String self) {
        NodeBuilder builder = Concordat.node(home.resolve(self.substring(0, 1)))
                .peers(peers)
                .self(self)
                .secret(secret);
        tls.forEach(builder::set);
        return builder;
    }

    private Node start(NodeBuilder builder) throws StartRefused {
        Node node =
                builder.host("ledger", Tally::new).set("client.timeout", "60s").start();
        members.add(node);
        return node;
    }

    private static int voters(Node node) {
        return node.configuration().roster().voters().size();
    }

    private static String submit(Node node) {
        return node.group("ledger").submit(Bytes.utf8("x")).join().orThrow().toUtf8();
    }

    private static void assertServes(ConcordatClient client) {
        try (client) {
            assertThat(client.counters().add("x", 1).join().orThrow()).isPositive();
            assertThat(client.status().join().members())
                    .allMatch(member -> member.error().isEmpty());
        }
    }

    /** A certificate of version 1, which needs no extensions. */
    private static String certificate(String name, KeyPair keys, KeyPair authority) throws Exception {
        AlgorithmIdentifier algorithm = new AlgorithmIdentifier(X9ObjectIdentifiers.ecdsa_with_SHA256);
        Instant from = Instant.now().minus(LIFE).plus(LEFT);
        DERSequence body = sequence(
                new ASN1Integer(name.length()),
                algorithm,
                new X500Name("CN=company"),
                sequence(new Time(Date.from(from)), new Time(Date.from(from.plus(LIFE)))),
                new X500Name("CN=" + name),
                SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded()));
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(authority.getPrivate());
        signature.update(body.getEncoded());
        return pem(
                "CERTIFICATE",
                sequence(body, algorithm, new DERBitString(signature.sign())).getEncoded());
    }

    private static DERSequence sequence(ASN1Encodable... parts) {
        return new DERSequence(parts);
    }

    private static String pem(String kind, byte[] content) {
        return "-----BEGIN " + kind + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END " + kind
                + "-----\n";
    }
}
