package io.concordat.net.internal.certificate;

import io.concordat.error.internal.Causes;
import java.io.IOException;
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
import org.jspecify.annotations.Nullable;

/** The JDK's validation of chains against the trusted authorities, with reasons for operators. Thread-safe. */
public final class Authorities {
    /** A refusal with two names must fit into the 256 characters that its receiver keeps. */
    private static final int LONGEST_NAME = 48;

    /** What the JDK passes for TLS 1.3. The key of the certificate must then be allowed to sign. */
    private static final String KEY_EXCHANGE = "UNKNOWN";

    private final List<X509Certificate> trusted;
    private final X509TrustManager validator;

    Authorities(List<X509Certificate> trusted) throws IOException {
        this.trusted = trusted;
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            for (X509Certificate authority : trusted) {
                store.setCertificateEntry(Integer.toString(store.size()), authority);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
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
            if (dials) {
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

    private String reason(List<X509Certificate> chain, Exception failure) {
        X500Principal issuer = chain.get(chain.size() - 1).getIssuerX500Principal();
        if (trusted.stream().noneMatch(one -> one.getSubjectX500Principal().equals(issuer))) {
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

    static String named(X509Certificate certificate) {
        return "the certificate " + shown(certificate.getSubjectX500Principal());
    }

    /** Short and on one line, because anybody can choose the name, and it is logged. */
    public static String shown(X500Principal principal) {
        String name = principal.toString().replaceAll("\\p{Cntrl}", " ");
        return "'" + name.substring(0, Math.min(name.length(), LONGEST_NAME)) + "'";
    }
}
