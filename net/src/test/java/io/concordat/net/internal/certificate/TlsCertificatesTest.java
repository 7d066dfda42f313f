package io.concordat.net.internal.certificate;

import static io.concordat.net.TestAuthority.pem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.change.internal.CertificateWarnings;
import io.concordat.net.TestAuthority;
import io.concordat.net.TestAuthority.Issued;
import io.concordat.net.TestCluster;
import io.concordat.net.internal.certificate.TlsCertificates.Required;
import io.concordat.platform.internal.JdkProviders;
import io.concordat.transport.wire.CertificateWire.CertificateStatus;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import javax.crypto.Cipher;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.pkcs.EncryptedPrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.PBES2Parameters;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TlsCertificatesTest {
    private static final Duration DAY = Duration.ofDays(1);

    private static TestAuthority company;
    private static Issued issued;

    @TempDir
    Path home;

    @BeforeAll
    static void issue() throws Exception {
        company = TestAuthority.named("company");
        issued = company.intermediate("team").issue("node", "EC");
    }

    @Test
    void keyStoresAreOpenedWithTheFirstLineOfThePasswordFile() throws Exception {
        KeyStore store = issued.store("pass word");
        store.setCertificateEntry("root", company.root());
        Path file = home.resolve("node.pfx");
        try (OutputStream out = Files.newOutputStream(file)) {
            store.store(out, "pass word".toCharArray());
        }
        Path password = Files.writeString(home.resolve("password"), "pass word\r\n", StandardCharsets.UTF_16);
        CredentialFiles files = new CredentialFiles(file, null, file, password);

        assertThat(load(files).current().own().chain()).containsSequence(issued.chain());
        assertRefused(new CredentialFiles(file, null, file, null), file + " is encrypted, and there is no password");
        assertRefused(new CredentialFiles(file, password, file, password), "is a key store with its own key");
        Files.writeString(password, "pass word \n");
        assertRefused(files, "the password in " + password + " does not open " + file + "; it begins or ends with a");
        Files.write(file, Arrays.copyOf(Files.readAllBytes(file), 500));
        assertRefused(files, file + " is no complete key store");
    }

    @Test
    void anEncryptedKeyInPemIsOpenedWithThePassword() throws Exception {
        String scheme = "PBEWithHmacSHA256AndAES_256";
        Cipher cipher = Cipher.getInstance(scheme);
        cipher.init(
                Cipher.ENCRYPT_MODE,
                SecretKeyFactory.getInstance(scheme).generateSecret(new PBEKeySpec("secret".toCharArray())));
        byte[] encrypted = cipher.doFinal(issued.keys().getPrivate().getEncoded());
        AlgorithmIdentifier pbes2 = new AlgorithmIdentifier(
                PKCSObjectIdentifiers.id_PBES2,
                PBES2Parameters.getInstance(
                        ASN1Primitive.fromByteArray(cipher.getParameters().getEncoded())));
        CredentialFiles plain = issued.write(home, company);
        Files.writeString(
                plain.key(), pem("ENCRYPTED PRIVATE KEY", new EncryptedPrivateKeyInfo(pbes2, encrypted).getEncoded()));
        Path password = Files.writeString(home.resolve("password"), "secret\n");
        CredentialFiles files = new CredentialFiles(plain.certificate(), plain.key(), plain.authorities(), password);

        assertThat(load(files).current().own().key()).isEqualTo(issued.keys().getPrivate());
        Files.writeString(password, "wrong");
        assertRefused(files, "the password in " + password + " does not open " + plain.key());
    }

    @Test
    void chainsAndAuthoritiesAreReadAsToolsSaveThem() throws Exception {
        String reversed = pem("CERTIFICATE", issued.chain().get(1).getEncoded()).strip()
                + pem("CERTIFICATE", issued.chain().get(0).getEncoded());
        Path both = Files.writeString(home.resolve("both.pem"), issued.keyPem() + reversed);
        byte[] pkcs7 = CertificateFactory.getInstance("X.509")
                .generateCertPath(List.of(company.root()))
                .getEncoded("PKCS7");
        for (byte[] content :
                List.of(company.root().getEncoded(), pkcs7, pem("PKCS7", pkcs7).getBytes(StandardCharsets.UTF_8))) {
            Path authorities = Files.write(home.resolve("ca.cer"), content);

            assertThat(load(new CredentialFiles(both, null, authorities, null))
                            .current()
                            .own()
                            .chain())
                    .isEqualTo(issued.chain());
        }
    }

    @Test
    void aMemberDoesNotStartWithACertificateThatItsPeersWouldRefuse() throws Exception {
        Instant now = Instant.now();
        assertRefused(
                new Issued(issued.keys(), issued.chain().subList(0, 1)).write(home, company),
                home.resolve("tls.crt") + ": the certificate 'CN=node' comes from 'CN=team', which is not in "
                        + home.resolve("ca.crt"));
        assertRefused(
                company.issue("old", issued.keys(), now.minus(DAY.multipliedBy(2)), DAY)
                        .write(home, company),
                "the certificate 'CN=old' expired at");
        assertRefused(
                company.issue("early", issued.keys(), now.plus(DAY), DAY).write(home, company),
                "the certificate 'CN=early' is not valid before");
        assertRefused(
                company.issue("web", "EC", KeyPurposeId.id_kp_clientAuth).write(home, company),
                "does not permit use for TLS server authentication");
        assertRefused(new CredentialFiles(home.resolve("lost"), null, home, null), "there is no file " + home);
    }

    @Test
    void aRenewalThatIsIncompleteOrUntrustedLeavesTheOldCertificateInUse() throws Exception {
        CredentialFiles files = issued.write(home, company);
        TlsCertificates certificates = load(files);
        TestAuthority next = TestAuthority.named("next");
        Issued renewed = next.issue("renewed", "EC");
        for (String chain : List.of("", renewed.chainPem().substring(0, 200), renewed.chainPem())) {
            Files.writeString(files.certificate(), chain);
            assertThat(refreshed(certificates)).isEqualTo(issued.chain());
        }
        Files.writeString(files.key(), renewed.keyPem());
        assertThat(refreshed(certificates)).isEqualTo(issued.chain());

        TestAuthority.writeRoots(home, company, next);
        assertThat(refreshed(certificates)).isEqualTo(renewed.chain());
        assertThat(certificates.expiry())
                .contains(renewed.chain().get(0).getNotAfter().toInstant());
    }

    @Test
    void aRenewalFromAClockThatIsAheadComesIntoUseWhenItIsValid() throws Exception {
        TlsCertificates certificates = load(issued.write(home, company));
        Issued ahead = company.issue("ahead", issued.keys(), Instant.now().plusMillis(1_200), DAY);
        ahead.write(home, company);

        TestCluster.await(() -> refreshed(certificates).equals(ahead.chain()));
        assertThat(ahead.chain().get(0).getNotBefore()).isInThePast();
    }

    /** Kubernetes swaps the link ..data, through which the names of a secret lead. */
    @Test
    void aSwappedLinkIsARenewal() throws Exception {
        Issued renewed = company.issue("renewed", "EC");
        issued.write(home.resolve("..1"), company);
        renewed.write(home.resolve("..2"), company);
        Files.createSymbolicLink(home.resolve("..data"), Path.of("..1"));
        for (String name : List.of("tls.crt", "tls.key", "ca.crt")) {
            Files.createSymbolicLink(home.resolve(name), Path.of("..data", name));
        }
        TlsCertificates certificates = load(
                new CredentialFiles(home.resolve("tls.crt"), home.resolve("tls.key"), home.resolve("ca.crt"), null));
        Path link = Files.createSymbolicLink(home.resolve("..next"), Path.of("..2"));
        Files.move(link, home.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);

        assertThat(refreshed(certificates)).isEqualTo(renewed.chain());
    }

    @Test
    void theWarningBeginsInTheLastTwelfthOfTheLifeAndAtMostThirtyDaysAhead() throws Exception {
        Expiry yearly = new Expiry(issued.chain().get(0));
        assertThat(yearly.warning(yearly.end().minus(DAY.multipliedBy(31)))).isNull();
        assertThat(yearly.warning(yearly.end().minus(DAY.multipliedBy(29)))).contains("'CN=node' expires at");
        assertThat(yearly.warning(yearly.end().plusSeconds(1))).contains("'CN=node' expired at");

        Expiry daily = new Expiry(company.issue("short", issued.keys(), Instant.now(), DAY)
                .chain()
                .get(0));
        assertThat(daily.warning(daily.end().minus(DAY.dividedBy(10)))).isNull();
        assertThat(daily.warning(daily.end().minus(Duration.ofHours(1)))).endsWith("within 1 day");
    }

    @Test
    void anAuthorityThatEndsFirstDecidesTheExpiry() throws Exception {
        Issued outliving = company.issue("long", issued.keys(), Instant.now().minus(DAY), DAY.multipliedBy(5_000));

        assertThat(load(outliving.write(home, company)).expiry())
                .contains(company.root().getNotAfter().toInstant());
    }

    @Test
    void aShortLivedCertificateDoesNotHideTheEndOfItsAuthority() throws Exception {
        Instant late = company.root().getNotAfter().toInstant().minus(DAY.multipliedBy(20));
        Issued daily = company.issue("short", issued.keys(), late, DAY);
        TrustPath path = TrustPath.of(new TlsCredentials(daily.chain(), null, List.of(company.root())));
        assertThat(path.warning(late).orElseThrow()).contains("'CN=company' expires at");
    }

    @Test
    void anExpiredCrossCertificateAboveTheTrustedAuthorityDoesNotCount() throws Exception {
        List<X509Certificate> chain = new ArrayList<>(issued.chain());
        chain.addAll(TestAuthority.named("old")
                .issue("company", company.keys(), Instant.now().minus(DAY.multipliedBy(9)), DAY)
                .chain());
        assertThat(load(new Issued(issued.keys(), chain).write(home, company)).expiry())
                .contains(chain.get(0).getNotAfter().toInstant());
    }

    @Test
    void anAuthorityThatIsAppendedInAnotherFormatIsNeverDropped() throws Exception {
        CredentialFiles files = issued.write(home, company);
        List<byte[]> before = formats(company.root());
        List<byte[]> appended = formats(TestAuthority.named("next").root());
        for (int first = 0; first < before.size(); first++) {
            for (int second = 0; second < appended.size(); second++) {
                Files.write(files.authorities(), before.get(first));
                Files.write(files.authorities(), appended.get(second), StandardOpenOption.APPEND);
                if (first == second || first < 2) {
                    assertThat(load(files).current().own().authorities()).hasSize(2);
                } else {
                    assertRefused(files, "has binary data or a second encoding");
                }
            }
        }
    }

    /** The two binary ones come first. */
    private static List<byte[]> formats(X509Certificate one) throws Exception {
        String text = pem("CERTIFICATE", one.getEncoded());
        return List.of(
                one.getEncoded(),
                JdkProviders.certificates().generateCertPath(List.of(one)).getEncoded("PKCS7"),
                text.getBytes(StandardCharsets.UTF_8),
                text.getBytes(StandardCharsets.UTF_16),
                ("\ufeff" + text).getBytes(StandardCharsets.UTF_16LE));
    }

    @Test
    void aWrongPurposeIsNamedAlsoWhereTheIssuingAuthorityIsTrusted() throws Exception {
        Issued mail = company.intermediate("team").issue("mail", "EC", KeyPurposeId.id_kp_emailProtection);
        assertThat(new Authorities(mail.chain().subList(1, 2)).validate(mail.chain(), true))
                .contains("does not permit use for TLS");
    }

    @Test
    void aTrustStoreInJksMayHaveAnotherPasswordThanTheKeyStore() throws Exception {
        KeyStore trust = KeyStore.getInstance("JKS");
        trust.load(null, null);
        trust.setCertificateEntry("root", company.root());
        CredentialFiles files = new CredentialFiles(
                home.resolve("own.p12"),
                null,
                home.resolve("trust.jks"),
                Files.writeString(home.resolve("password"), "secret"));
        try (OutputStream own = Files.newOutputStream(files.certificate());
                OutputStream trusted = Files.newOutputStream(files.authorities())) {
            company.issue("edwards", "Ed25519").store("secret").store(own, "secret".toCharArray());
            trust.store(trusted, "changeit".toCharArray());
        }
        TlsCredentials read = load(files).current().own();
        assertThat(read.authorities()).containsExactly(company.root());
        assertThat(read.key().getAlgorithm()).isEqualTo("EdDSA");
    }

    @Test
    void theStatusNamesAPeerThatLacksTheAuthorityUntilItHasIt() throws Exception {
        TestAuthority rekeyed = TestAuthority.named("company");
        CertificateWatch one = new CertificateWatch(load(issued.write(home, company)));
        CertificateWatch two =
                new CertificateWatch(rekeyed.issue("new", "EC").ofMember(home, Required.NONE, company, rekeyed));
        SortedMap<Integer, CertificateStatus> all = new TreeMap<>(
                Map.of(1, one.status().orElseThrow(), 2, two.status().orElseThrow()));
        assertThat(CertificateWarnings.of(1, all)).isEmpty();
        assertThat(CertificateWarnings.of(2, all)).singleElement().asString().startsWith("node 1 does not trust");

        TestAuthority.writeRoots(home, company, rekeyed);
        one.refresh();
        all.put(1, one.status().orElseThrow());
        assertThat(CertificateWarnings.of(2, all)).isEmpty();
    }

    @Test
    void theCertificateOfAFrontIsWatchedWhileItRuns() throws Exception {
        Issued old =
                company.issue("front", issued.keys(), Instant.now().minus(DAY.multipliedBy(88)), DAY.multipliedBy(90));
        CertificateWatch watch = new CertificateWatch(null);
        Runnable stop = watch.add(new RenewedFiles<>("a front", old.write(home, company), same -> same));
        assertThat(watch.status().orElseThrow().getWarning()).contains("'CN=front' expires at");
        issued.write(home, company);
        watch.refresh();
        assertThat(watch.warning()).isEmpty();
        stop.run();
        assertThat(watch.status()).isEmpty();
    }

    @Test
    void anOverdueCertificateDoesNotHideAnExpiredOneOfAnotherPort() throws Exception {
        Instant from = Instant.now().minus(DAY.multipliedBy(88));
        Issued overdue = company.issue("member", issued.keys(), from, DAY.multipliedBy(90));
        Issued expired = company.issue("front", issued.keys(), from, DAY);
        CertificateWatch watch = new CertificateWatch(load(overdue.write(home, company)));
        watch.add(new RenewedFiles<>("a front", expired.write(home, company), same -> same));
        assertThat(watch.warning().orElseThrow()).contains("'CN=front' expired at");
    }

    private static TlsCertificates load(CredentialFiles files) throws IOException {
        return new TlsCertificates(files, Required.NONE, true);
    }

    private static List<?> refreshed(TlsCertificates certificates) {
        certificates.refresh();
        return certificates.current().own().chain();
    }

    private static void assertRefused(CredentialFiles files, String why) {
        assertThatThrownBy(() -> load(files)).isInstanceOf(IOException.class).hasMessageContaining(why);
    }
}
