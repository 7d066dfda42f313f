package io.concordat.net.internal.certificate;

import static io.concordat.net.TestAuthority.pem;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.net.TestAuthority;
import io.concordat.net.TestAuthority.Issued;
import io.concordat.net.TestCluster;
import io.concordat.net.internal.certificate.TlsCertificates.Required;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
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
                company.issue("web", "EC", KeyPurposeId.id_kp_serverAuth).write(home, company),
                "does not permit use for TLS client authentication");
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
    void theWarningBeginsInTheLastFifthOfTheLifeAndAtMostThirtyDaysAhead() throws Exception {
        Expiry yearly =
                Expiry.of(load(issued.write(home, company)).current().own()).orElseThrow();
        assertThat(yearly.warning(yearly.end().minus(DAY.multipliedBy(31)))).isNull();
        assertThat(yearly.warning(yearly.end().minus(DAY.multipliedBy(29)))).contains("'CN=node' expires at");
        assertThat(yearly.warning(yearly.end().plusSeconds(1))).contains("'CN=node' expired at");

        Expiry daily = new Expiry(company.issue("short", issued.keys(), Instant.now(), DAY)
                .chain()
                .get(0));
        assertThat(daily.warning(daily.end().minus(Duration.ofHours(8)))).isNull();
        assertThat(daily.warning(daily.end().minus(Duration.ofHours(4)))).endsWith("within 1 day");
    }

    @Test
    void anAuthorityThatEndsFirstDecidesTheExpiry() throws Exception {
        Issued outliving = company.issue("long", issued.keys(), Instant.now().minus(DAY), DAY.multipliedBy(5_000));

        assertThat(load(outliving.write(home, company)).expiry())
                .contains(company.root().getNotAfter().toInstant());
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
