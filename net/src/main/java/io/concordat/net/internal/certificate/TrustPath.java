package io.concordat.net.internal.certificate;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A process's certificate and those that it depends on, up to the first trusted authority. Its file may have more,
 * such as an old cross-certificate. Empty without a certificate.
 */
record TrustPath(List<X509Certificate> certificates) {
    static TrustPath of(TlsCredentials credentials) {
        List<X509Certificate> path = new ArrayList<>();
        Optional<X509Certificate> next = credentials.chain().stream().findFirst();
        while (next.isPresent() && !path.contains(next.get())) {
            X509Certificate last = next.get();
            path.add(last);
            next = credentials.authorities().contains(last)
                    ? Optional.empty()
                    : issuer(last, credentials.authorities()).or(() -> issuer(last, credentials.chain()));
        }
        return new TrustPath(List.copyOf(path));
    }

    /** While an authority is renewed, a file has its name twice, with the same key or with another. */
    private static Optional<X509Certificate> issuer(X509Certificate issued, List<X509Certificate> candidates) {
        return candidates.stream()
                .filter(one ->
                        one.getSubjectX500Principal().equals(issued.getIssuerX500Principal()) && hasSigned(one, issued))
                .max(Comparator.comparing(X509Certificate::getNotAfter));
    }

    private static boolean hasSigned(X509Certificate issuer, X509Certificate issued) {
        try {
            issued.verify(issuer.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    boolean reachesRoot() {
        return certificates.stream()
                .anyMatch(one -> one.getSubjectX500Principal().equals(one.getIssuerX500Principal()));
    }

    Optional<Instant> end() {
        return expiries().map(Expiry::end).min(Comparator.naturalOrder());
    }

    Optional<String> warning(Instant now) {
        return Expiry.mostUrgent(expiries(), now);
    }

    Stream<Expiry> expiries() {
        return certificates.stream().map(Expiry::new);
    }
}
