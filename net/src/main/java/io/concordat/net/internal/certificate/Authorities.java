package io.concordat.net.internal.certificate;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.error.internal.Causes;
import io.concordat.platform.internal.JdkProviders;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.jspecify.annotations.Nullable;

/** The JDK's validation of chains against the trusted authorities, with reasons for operators. Thread-safe. */
public final class Authorities {
    /** A refusal with two names must fit into the 256 characters that its receiver keeps. */
    private static final int LONGEST_NAME = 48;

    /** What the JDK passes for TLS 1.3. The key of the certificate must then be allowed to sign. */
    private static final String KEY_EXCHANGE = "UNKNOWN";

    /** The {@link #fingerprints} of the trusted authorities. */
    final List<Long> keys;

    private final List<X509Certificate> trusted;
    private final X509TrustManager validator;

    Authorities(List<X509Certificate> trusted) throws IOException {
        this.trusted = trusted;
        this.keys = fingerprints(trusted);
        try {
            KeyStore store = JdkProviders.keyStore();
            store.load(null, null);
            for (X509Certificate authority : trusted) {
                store.setCertificateEntry(Integer.toString(store.size()), authority);
            }
            TrustManagerFactory factory =
                    TrustManagerFactory.getInstance("PKIX", JdkProviders.of("TrustManagerFactory", "PKIX"));
            factory.init(store);
            this.validator = (X509TrustManager) factory.getTrustManagers()[0];
        } catch (GeneralSecurityException e) {
            throw new IOException("this JVM cannot validate certificates: " + e.getMessage(), e);
        }
    }

    /**
     * Why the chain does not count, beginning with "the certificate"; null if it does.
     *
     * @param dials whether its holder is the client of TLS
     */
    public @Nullable String validate(List<X509Certificate> chain, boolean dials) {
        X509Certificate[] shown = chain.toArray(X509Certificate[]::new);
        try {
            if (dials && !isOnlyForServers(shown[0])) {
                validator.checkClientTrusted(shown, KEY_EXCHANGE);
            } else {
                validator.checkServerTrusted(shown, KEY_EXCHANGE);
            }
            // The JDK does not look at the dates of a certificate that is itself trusted.
            return validateDates(chain.subList(0, 1));
        } catch (CertificateException | RuntimeException e) {
            String dates = validateDates(chain);
            return dates == null ? named(shown[0]) + reason(chain, e) : dates;
        }
    }

    /** Public authorities issue no others. A member also dials with it; its enrolled key is what identifies it. */
    private static boolean isOnlyForServers(X509Certificate certificate) throws CertificateException {
        List<String> purposes = certificate.getExtendedKeyUsage();
        return purposes != null
                && purposes.contains(KeyPurposeId.id_kp_serverAuth.getId())
                && !purposes.contains(KeyPurposeId.id_kp_clientAuth.getId());
    }

    private boolean hasAuthority(X500Principal name) {
        return trusted.stream().anyMatch(one -> one.getSubjectX500Principal().equals(name));
    }

    private String reason(List<X509Certificate> chain, Exception failure) {
        X500Principal issuer = chain.stream()
                .map(X509Certificate::getIssuerX500Principal)
                .filter(this::hasAuthority)
                .findFirst()
                .orElse(chain.get(chain.size() - 1).getIssuerX500Principal());
        if (!hasAuthority(issuer)) {
            return " comes from " + shown(issuer) + ", which is not in tls.ca; is an intermediate authority missing?";
        }
        return failure.getCause() instanceof CertPathBuilderException
                ? " has no valid chain to the authority " + shown(issuer) + " in tls.ca, which may have another key"
                : " is refused: " + Causes.plain(failure);
    }

    static @Nullable String validateDates(List<X509Certificate> chain) {
        Instant now = Instant.now();
        for (X509Certificate one : chain) {
            if (now.isAfter(one.getNotAfter().toInstant())) {
                return named(one) + " expired at " + one.getNotAfter().toInstant();
            } else if (now.isBefore(one.getNotBefore().toInstant())) {
                return named(one) + " is not valid before " + one.getNotBefore().toInstant();
            }
        }
        return null;
    }

    /** The fingerprints of the keys. They are short, so they serve only for warnings. */
    static List<Long> fingerprints(List<X509Certificate> certificates) {
        return certificates.stream()
                .map(one -> Hash.of(Bytes.wrap(one.getPublicKey().getEncoded())))
                .map(hash -> ByteBuffer.wrap(hash.bytes().toArray()).getLong())
                .toList();
    }

    static String named(X509Certificate certificate) {
        return "the certificate " + shown(certificate.getSubjectX500Principal());
    }

    /** Short and on one line, because anybody can choose the name, and it is logged. */
    public static String shown(X500Principal principal) {
        String name = principal.toString().replaceAll("\\p{Cntrl}", " ");
        return "'" + name.substring(0, Math.min(name.length(), LONGEST_NAME)) + "'";
    }
}
