package io.concordat.net;

import static io.concordat.net.CertifiedCluster.WELCOME;
import static io.concordat.net.internal.certificate.TlsCertificates.Required.ALL;
import static io.concordat.net.internal.certificate.TlsCertificates.Required.MEMBERS;
import static io.concordat.net.internal.certificate.TlsCertificates.Required.NONE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.net.TestAuthority.Issued;
import io.concordat.net.internal.certificate.CredentialFiles;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.net.internal.handshake.GuestRefused;
import io.concordat.net.internal.handshake.GuestService;
import io.concordat.net.internal.keys.ClusterSecret;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.net.internal.keys.SecretFile;
import io.concordat.net.internal.trust.Hello;
import io.concordat.net.internal.trust.Hello.ConnectionRole;
import io.concordat.transport.Transport.Lane;
import java.nio.file.Path;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Who gets in where certificates of an authority are in use. */
@Timeout(60)
class CertificatesTest {
    private static TestAuthority company;
    private static TestAuthority other;
    private static Issued ec;

    private final CertifiedCluster cluster = new CertifiedCluster();
    private final Recorder one = new Recorder(11);
    private final Recorder two = new Recorder(22);

    @TempDir
    Path home;

    @BeforeAll
    static void createAuthorities() throws Exception {
        company = TestAuthority.named("company");
        other = TestAuthority.named("other");
        ec = company.issue("ec", "EC");
    }

    @AfterEach
    void close() throws Exception {
        cluster.close();
    }

    @Test
    void membersWithRsaAndEcAndAnIntermediateAuthorityConnect() throws Exception {
        Issued rsa = company.intermediate("team")
                .issue("rsa", "RSA", KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth);
        NettyTransport second = cluster.start(2, rsa.ofMember(home, ALL, company), two);
        NettyTransport first = cluster.start(1, ec.ofMember(home, ALL, company), one);
        one.await("connected 2");
        two.await("connected 1");
        first.send(2, Lane.BULK, TestCluster.peerFrame("x".repeat(100_000)));

        assertThat(two.await("BULK from 1").detail()).isEqualTo("x".repeat(100_000));
        assertThat(second.connectionsWithoutCertificate()).isZero();
        assertThat(cluster.dial(rsa.ofMember(home, ALL, company))).isEqualTo(WELCOME);
        assertThat(cluster.dial(company.issue("edwards", "Ed25519").ofMember(home, ALL, company)))
                .isEqualTo(WELCOME);
    }

    @Test
    void membersAndClientsDialWithACertificateThatIsOnlyForServers() throws Exception {
        TlsCertificates web =
                company.issue("web", "EC", KeyPurposeId.id_kp_serverAuth).ofMember(home, ALL, company);
        cluster.start(2, web, two);
        cluster.start(1, web, one);
        one.await("connected 2");
        assertThat(cluster.dial(web)).isEqualTo(WELCOME);
        assertThat(cluster.dial(other.issue("guest", "EC", KeyPurposeId.id_kp_serverAuth)
                        .ofMember(home, NONE, company, other)))
                .contains("comes from 'CN=other'");
    }

    @Test
    void theFirstMemberWithCertificatesDialsAndAcceptsThoseWithout() throws Exception {
        Recorder three = new Recorder(33);
        cluster.start(3, null, three);
        NettyTransport second = cluster.start(2, ec.ofMember(home, NONE, company), two);
        cluster.start(1, null, one);
        one.await("connected 2");
        three.await("connected 2");

        assertThat(second.connectionsWithoutAuthority()).isEqualTo(2L * Lane.values().length);
        assertThat(cluster.dial(null)).isEqualTo(WELCOME);
        assertThat(cluster.dial(company.trustedOnly(home, MEMBERS))).isEqualTo(WELCOME);
        assertThat(cluster.dial(TestCluster.unknownKey(), null, 2, second.clientAddress()))
                .contains("not enrolled");
    }

    @Test
    void aCertificateIsNoSubstituteForTheEnrolledKey() throws Exception {
        TlsCertificates valid = ec.ofMember(home, ALL, company);
        NettyTransport node = cluster.start(2, valid, two);

        assertThat(cluster.dial(TestCluster.unknownKey(), valid, 2, node.clientAddress()))
                .contains("not enrolled");
        assertThat(cluster.dial(cluster.plain.client, valid, 3, node.clientAddress()))
                .startsWith("WRONG_IDENTITY: expected key");
        assertThat(two.quiet()).isTrue();
    }

    @Test
    void eachSideChecksTheOtherAgainstItsAuthorities() throws Exception {
        cluster.start(2, ec.ofMember(home, NONE, company), two);

        assertThat(cluster.dial(other.issue("guest", "EC").ofMember(home, NONE, company, other)))
                .contains("at the node, the certificate 'CN=guest' comes from 'CN=other', which is not in tls.ca");
        assertThat(cluster.dial(other.trustedOnly(home, NONE)))
                .contains("the node is not trusted: the certificate 'CN=ec' comes from 'CN=company'");
        assertThat(cluster.dial(TestAuthority.named("company").trustedOnly(home, NONE)))
                .contains("the node is not trusted");
        assertThat(two.quiet()).isTrue();
    }

    @Test
    void requiredOfMembersCertificatesAreOptionalForClients() throws Exception {
        NettyTransport node = cluster.start(2, ec.ofMember(home, MEMBERS, company), two);
        TlsCertificates withoutOwn = company.trustedOnly(home, NONE);

        assertThat(cluster.dial(withoutOwn)).isEqualTo(WELCOME);
        assertThat(cluster.dial(null)).contains("the node requires certificates, and has one from 'CN=company'");
        for (ConnectionRole role : new ConnectionRole[] {ConnectionRole.PEER, ConnectionRole.EPOCHS}) {
            assertThat(asFirst(node, withoutOwn, role)).isEqualTo("WRONG_IDENTITY");
            assertThat(asFirst(node, ec.ofMember(home, NONE, company), role)).isEqualTo(WELCOME);
        }
    }

    @Test
    void requiredOfAllCertificatesAreAlsoDemandedOfClientsAndOfWhoeverHasTheSecret() throws Exception {
        Path file = home.resolve("secret");
        SecretFile.create(file, "s".repeat(32));
        ClusterSecret secret = ClusterSecret.read(file);
        TlsCertificates valid = ec.ofMember(home, ALL, company);
        TlsCertificates withoutOwn = company.trustedOnly(home, NONE);
        NettyTransport node = cluster.start(2, valid, two);
        node.serve(new GuestService(secret, question -> question));
        Bytes question = Bytes.utf8("?");

        assertThat(cluster.dial(withoutOwn)).contains("the node requires a certificate [next: Set tls.certificate.]");
        try (GuestTransport with = new GuestTransport(secret, TestCluster.unknownKey(), valid);
                GuestTransport without = new GuestTransport(secret, TestCluster.unknownKey(), withoutOwn);
                GuestTransport usual = new GuestTransport(secret, TestCluster.unknownKey(), null)) {
            assertThat(with.ask(node.peerAddress(), question).join()).isEqualTo(question);
            assertThatThrownBy(() -> without.ask(node.peerAddress(), question).join())
                    .hasCauseInstanceOf(GuestRefused.class)
                    .hasMessageContaining("Set tls.certificate");
            assertThatThrownBy(() -> usual.ask(node.peerAddress(), question).join())
                    .hasCauseInstanceOf(GuestRefused.class)
                    .hasMessageContaining("Set tls.ca");
        }
    }

    @Test
    void aClientThatRequiresCertificatesRefusesANodeWithout() throws Exception {
        cluster.start(2, null, two);

        assertThat(cluster.dial(company.trustedOnly(home, MEMBERS))).contains("the node has no certificate");
        assertThat(cluster.dial(ec.ofMember(home, NONE, company))).isEqualTo(WELCOME);
    }

    @Test
    void aNodeChangesItsAuthorityWhileItsConnectionsStay() throws Exception {
        CredentialFiles files = ec.write(home.resolve("node"), company);
        NettyTransport second = cluster.start(2, new TlsCertificates(files, MEMBERS, true), two);
        cluster.start(1, ec.ofMember(home, MEMBERS, company), one);
        one.await("connected 2");
        two.await("connected 1");
        Issued renewed = other.issue("renewed", "EC");
        renewed.write(home.resolve("node"), other);
        TestCluster.await(() -> second.certificates().current().own().chain().equals(renewed.chain()));

        assertThat(cluster.dial(other.trustedOnly(home, MEMBERS))).isEqualTo(WELCOME);
        assertThat(cluster.dial(company.trustedOnly(home, MEMBERS))).contains("the node is not trusted");
        second.send(1, Lane.CONTROL, TestCluster.peerFrame("still there"));
        assertThat(one.next()).isEqualTo(new Recorder.Report("CONTROL from 2", "still there"));
    }

    private String asFirst(NettyTransport node, TlsCertificates certificates, ConnectionRole role) throws Exception {
        Ed25519Key key = cluster.plain.keys.get(1);
        Hello hello = IdentityTest.hello(1, role, key);
        try (Probe probe = new Probe(cluster.security(key, certificates))) {
            return probe.dial(node.peerAddress(), cluster.plain.keys.get(2).publicKey(), hello);
        }
    }
}
