package io.concordat.net.internal.tls;

import io.concordat.bytes.Bytes;
import io.concordat.error.internal.Advice;
import io.concordat.error.internal.UnexpectedKey;
import io.concordat.net.internal.certificate.Authorities;
import io.concordat.net.internal.certificate.JdkKeyCertificate;
import io.concordat.net.internal.certificate.SoleIdentity;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.net.internal.frame.FrameCodec.FrameDecoder;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.platform.internal.JdkProviders;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.ImmediateExecutor;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1EncodableVector;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.BERTags;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.TBSCertificate;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.asn1.x509.V3TBSCertificateGenerator;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.signers.Ed25519Signer;
import org.jspecify.annotations.Nullable;

/**
 * One side of mutual TLS 1.3 with the JDK's engine, set up without Netty's builder: that one looks for every other
 * engine and PEM reader first, which takes a client command longer than its handshake.
 */
public final class TlsIdentity {
    private static final String ENVELOPE_NAME = "CN=concordat";

    private final Ed25519Key key;
    private final @Nullable TlsCertificates certificates;
    private final SoleIdentity ours;
    private final SSLContext accepting;

    public TlsIdentity(Ed25519Key key) {
        this(key, null);
    }

    /** {@code certificates}: null for a side that has only its enrolled key. */
    public TlsIdentity(Ed25519Key key, @Nullable TlsCertificates certificates) {
        this.key = key;
        this.certificates = certificates;
        try {
            PrivateKey privateKey = key.jdkPrivateKey();
            X509Certificate certificate = EnvelopeCertificate.around(key);
            ours = new SoleIdentity(privateKey, List.of(JdkKeyCertificate.of(certificate)));
            // When accepting, TLS proves possession of any Ed25519 key. The hello decides whose key it is, because a
            // REJECT
            // explains a refusal, and a TLS alert may get lost in a reset.
            accepting = context(ours, new EnrolledKeysTrust(false, null));
        } catch (GeneralSecurityException | IOException e) {
            throw unavailable(e);
        }
    }

    public @Nullable TlsCertificates certificates() {
        return certificates;
    }

    /** Adds TLS and then {@code frames} to an accepted connection. The handshake is computed by {@code handshakes}. */
    public SslHandler accept(Channel channel, Executor handshakes, FrameDecoder frames) {
        return secure(channel, new EnrolledKeysTrust(false, null), handshakes, frames);
    }

    /** As {@link #accept}, for dialling the holder of one of the {@code expected} keys; null for any key. */
    public SslHandler dial(Channel channel, @Nullable Set<Bytes> expected, FrameDecoder frames) {
        return secure(channel, new EnrolledKeysTrust(true, expected), ImmediateExecutor.INSTANCE, frames);
    }

    private SslHandler secure(Channel channel, EnrolledKeysTrust trust, Executor handshakes, FrameDecoder frames) {
        if (certificates == null) {
            SslHandler tls = new SslHandler(trust.dials ? dialling(trust) : accepting(), handshakes);
            channel.pipeline().addLast(tls, frames);
            return tls;
        }
        CertificateChoice choice = new CertificateChoice(certificates);
        SSLEngine engine = engine(choice.keys(ours), choice.trust(trust), trust.dials);
        choice.offer(engine);
        SslHandler tls = new SslHandler(engine, handshakes);
        channel.pipeline().addLast(tls, frames, new CertifiedHandshake(channel, tls, choice, key, trust.expected));
        return tls;
    }

    /** With the enrolled key alone, as are the engines for dialling. */
    public SSLEngine accepting() {
        SSLEngine engine = configured(accepting.createSSLEngine(), false);
        engine.setNeedClientAuth(true);
        return engine;
    }

    public SSLEngine diallingAnyKey() {
        return dialling(new EnrolledKeysTrust(true, null));
    }

    private SSLEngine dialling(TrustManager trust) {
        return engine(ours, trust, true);
    }

    private static SSLEngine engine(KeyManager keys, TrustManager trust, boolean dials) {
        try {
            return configured(context(keys, trust).createSSLEngine(), dials);
        } catch (GeneralSecurityException e) {
            throw unavailable(e);
        }
    }

    /**
     * The key that the other side has proved to hold. Read from the session, so that a resumed one is checked as well.
     */
    public static Optional<Bytes> provenKey(SslHandler handler) {
        try {
            var chain = handler.engine().getSession().getPeerCertificates();
            return chain.length == 1 ? Ed25519Key.rawPublicKey(chain[0].getPublicKey()) : Optional.empty();
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }

    private static SSLContext context(KeyManager keys, TrustManager trust) throws GeneralSecurityException {
        SSLContext context = SSLContext.getInstance("TLSv1.3", JdkProviders.tls());
        context.init(new KeyManager[] {keys}, new TrustManager[] {trust}, null);
        return context;
    }

    private static SSLEngine configured(SSLEngine engine, boolean client) {
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setProtocols(new String[] {"TLSv1.3"});
        parameters.setCipherSuites(new String[] {"TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384"});
        engine.setSSLParameters(parameters);
        engine.setUseClientMode(client);
        return engine;
    }

    private static IllegalStateException unavailable(Exception cause) {
        return new IllegalStateException(
                "TLS 1.3 with Ed25519 is not available: " + cause.getMessage()
                        + ". Before Java 22, a runtime made with jlink needs the module jdk.crypto.ec",
                cause);
    }

    /**
     * Accepts a chain of exactly one certificate with an Ed25519 key, and only an expected key where some are expected.
     * The handshake itself proves that the other side holds the private half. Extends the extended class because the
     * engine would wrap a plain one in checks of names and algorithms that are not ours.
     */
    static final class EnrolledKeysTrust extends X509ExtendedTrustManager {
        private final boolean dials;
        private final @Nullable Set<Bytes> expected;

        /** {@code expected} null: any Ed25519 key; its owner is then decided at the hello. */
        EnrolledKeysTrust(boolean dials, @Nullable Set<Bytes> expected) {
            this.dials = dials;
            this.expected = expected;
        }

        private void check(X509Certificate @Nullable [] chain, boolean dialling) throws CertificateException {
            if (dialling != dials || (expected != null && expected.isEmpty())) {
                throw new CertificateException("no key is pinned for the node dialled");
            }
            if (chain == null || chain.length != 1) {
                throw refused(chain, "expected a chain of one certificate");
            }
            Optional<Bytes> key = Ed25519Key.rawPublicKey(chain[0].getPublicKey());
            if (key.isEmpty()) {
                throw refused(chain, "expected an Ed25519 key");
            }
            if (expected != null && !expected.contains(key.get())) {
                throw refused(chain, UnexpectedKey.message(expected, key.get()));
            }
        }

        private CertificateException refused(X509Certificate @Nullable [] chain, String why) {
            X500Principal issuer = chain == null || chain.length == 0 ? null : chain[0].getIssuerX500Principal();
            return new CertificateException(
                    !dials || issuer == null || issuer.getName().equals(ENVELOPE_NAME)
                            ? why
                            : Advice.with(
                                    "the node requires certificates, and has one from " + Authorities.shown(issuer),
                                    "Set tls.ca."));
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            check(chain, false);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
                throws CertificateException {
            check(chain, false);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
                throws CertificateException {
            check(chain, false);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
            check(chain, true);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket)
                throws CertificateException {
            check(chain, true);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
                throws CertificateException {
            check(chain, true);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    /**
     * The certificate that TLS requires for a public key (RFC 8446 §4.4.2): made in memory, self-signed, valid from
     * 2000 to 9999. Only its key is ever checked.
     */
    static final class EnvelopeCertificate {
        /** RFC 8410 §3. */
        private static final AlgorithmIdentifier ED25519 =
                new AlgorithmIdentifier(new ASN1ObjectIdentifier("1.3.101.112"));

        private EnvelopeCertificate() {}

        static X509Certificate around(Ed25519Key key) throws GeneralSecurityException, IOException {
            X500Name name = new X500Name(ENVELOPE_NAME);
            V3TBSCertificateGenerator fields = new V3TBSCertificateGenerator();
            fields.setSerialNumber(new ASN1Integer(1L)); // older versions have no constructor for int
            fields.setSignature(ED25519);
            fields.setIssuer(name);
            fields.setSubject(name);
            fields.setStartDate(time("20000101000000Z"));
            fields.setEndDate(time("99991231235959Z"));
            fields.setSubjectPublicKeyInfo(
                    new SubjectPublicKeyInfo(ED25519, key.publicKey().toArray()));
            TBSCertificate signed = fields.generateTBSCertificate();
            Ed25519Signer signer = new Ed25519Signer();
            signer.init(true, new Ed25519PrivateKeyParameters(key.seed().toArray(), 0));
            byte[] body = signed.getEncoded(ASN1Encoding.DER);
            signer.update(body, 0, body.length);
            ASN1EncodableVector certificate = new ASN1EncodableVector();
            certificate.add(signed);
            certificate.add(ED25519);
            certificate.add(new DERBitString(signer.generateSignature()));
            byte[] encoded = new DERSequence(certificate).getEncoded(ASN1Encoding.DER);
            return (X509Certificate) JdkProviders.certificates().generateCertificate(new ByteArrayInputStream(encoded));
        }

        /** Made from its encoding: the constructor that takes text would load a whole calendar to check it. */
        private static Time time(String text) throws IOException {
            byte[] encoded = new byte[2 + text.length()];
            encoded[0] = BERTags.GENERALIZED_TIME;
            encoded[1] = (byte) text.length();
            System.arraycopy(text.getBytes(StandardCharsets.US_ASCII), 0, encoded, 2, text.length());
            return Time.getInstance(ASN1Primitive.fromByteArray(encoded));
        }
    }
}
