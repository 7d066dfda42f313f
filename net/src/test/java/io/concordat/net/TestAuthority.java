package io.concordat.net;

import io.concordat.net.internal.certificate.CredentialFiles;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.net.internal.certificate.TlsCertificates.Required;
import io.concordat.platform.internal.JdkProviders;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.ExtensionsGenerator;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/** A throwaway authority with an EC key. {@code chain}: its own certificate and those above it, without the root. */
public record TestAuthority(String name, KeyPair keys, List<X509Certificate> chain, X509Certificate root) {
    private static final AtomicLong SERIAL = new AtomicLong();
    private static final Duration YEAR = Duration.ofDays(365);

    /** A certificate with its intermediate authorities and its key. */
    public record Issued(KeyPair keys, List<X509Certificate> chain) {
        public String chainPem() throws GeneralSecurityException {
            StringBuilder text = new StringBuilder();
            for (X509Certificate one : chain) {
                text.append(pem("CERTIFICATE", one.getEncoded()));
            }
            return text.toString();
        }

        public String keyPem() {
            return pem("PRIVATE KEY", keys.getPrivate().getEncoded());
        }

        public KeyStore store(String password) throws GeneralSecurityException, IOException {
            KeyStore store = JdkProviders.keyStore();
            store.load(null, null);
            store.setKeyEntry("own", keys.getPrivate(), password.toCharArray(), chain.toArray(X509Certificate[]::new));
            return store;
        }

        /** Writes tls.crt, tls.key and ca.crt. */
        public CredentialFiles write(Path directory, TestAuthority... trusted) throws Exception {
            Path authorities = writeRoots(directory, trusted);
            return new CredentialFiles(
                    Files.writeString(directory.resolve("tls.crt"), chainPem()),
                    Files.writeString(directory.resolve("tls.key"), keyPem()),
                    authorities,
                    null);
        }

        public TlsCertificates ofMember(Path parent, Required required, TestAuthority... trusted) throws Exception {
            return new TlsCertificates(write(Files.createTempDirectory(parent, "member"), trusted), required, true);
        }
    }

    public static TestAuthority named(String name) throws Exception {
        KeyPair keys = generate("EC");
        X509Certificate root = new TestAuthority(name, keys, List.of(), null)
                .sign(name, keys, Instant.now().minus(YEAR), Instant.now().plus(YEAR.multipliedBy(9)), ofAuthority());
        return new TestAuthority(name, keys, List.of(), root);
    }

    public TestAuthority intermediate(String below) throws Exception {
        KeyPair next = generate("EC");
        Instant now = Instant.now();
        X509Certificate own = sign(below, next, now.minus(YEAR), now.plus(YEAR.multipliedBy(5)), ofAuthority());
        return new TestAuthority(below, next, before(own), root);
    }

    public Issued issue(String subject, String algorithm, KeyPurposeId... purposes) throws Exception {
        return issue(subject, generate(algorithm), Instant.now().minusSeconds(60), YEAR, purposes);
    }

    public Issued issue(String subject, KeyPair pair, Instant from, Duration life, KeyPurposeId... purposes)
            throws Exception {
        ExtensionsGenerator extensions = new ExtensionsGenerator();
        extensions.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
        if (purposes.length > 0) {
            extensions.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
        }
        return new Issued(pair, before(sign(subject, pair, from, from.plus(life), extensions)));
    }

    /** The TLS certificates of a client that has no certificate of its own. */
    public TlsCertificates trustedOnly(Path parent, Required required) throws Exception {
        Path authorities = writeRoots(Files.createTempDirectory(parent, "client"), this);
        return new TlsCertificates(new CredentialFiles(null, null, authorities, null), required, false);
    }

    public static Path writeRoots(Path directory, TestAuthority... trusted) throws Exception {
        StringBuilder text = new StringBuilder();
        for (TestAuthority one : trusted) {
            text.append(pem("CERTIFICATE", one.root.getEncoded()));
        }
        return Files.writeString(Files.createDirectories(directory).resolve("ca.crt"), text);
    }

    public static KeyPair generate(String algorithm) throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        if (algorithm.equals("RSA")) {
            generator.initialize(2048);
        } else if (algorithm.equals("EC")) {
            generator.initialize(256);
        }
        return generator.generateKeyPair();
    }

    public static String pem(String kind, byte[] content) {
        return "-----BEGIN " + kind + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END " + kind
                + "-----\n";
    }

    private List<X509Certificate> before(X509Certificate first) {
        List<X509Certificate> all = new ArrayList<>(List.of(first));
        all.addAll(chain);
        return all;
    }

    private static ExtensionsGenerator ofAuthority() throws IOException {
        ExtensionsGenerator extensions = new ExtensionsGenerator();
        extensions.addExtension(Extension.basicConstraints, true, new BasicConstraints(true));
        return extensions;
    }

    private X509Certificate sign(String subject, KeyPair of, Instant from, Instant to, ExtensionsGenerator extensions)
            throws Exception {
        AlgorithmIdentifier algorithm = new AlgorithmIdentifier(X9ObjectIdentifiers.ecdsa_with_SHA256);
        V3TBSCertificateGenerator fields = new V3TBSCertificateGenerator();
        fields.setSerialNumber(new ASN1Integer(SERIAL.incrementAndGet()));
        fields.setSignature(algorithm);
        fields.setIssuer(new X500Name("CN=" + name));
        fields.setSubject(new X500Name("CN=" + subject));
        fields.setStartDate(new Time(Date.from(from)));
        fields.setEndDate(new Time(Date.from(to)));
        fields.setSubjectPublicKeyInfo(
                SubjectPublicKeyInfo.getInstance(of.getPublic().getEncoded()));
        fields.setExtensions(extensions.generate());
        TBSCertificate body = fields.generateTBSCertificate();
        Signature signature = Signature.getInstance("SHA256withECDSA");
        signature.initSign(keys.getPrivate());
        signature.update(body.getEncoded());
        ASN1Encodable[] parts = {body, algorithm, new DERBitString(signature.sign())};
        return (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(new DERSequence(parts).getEncoded()));
    }
}
