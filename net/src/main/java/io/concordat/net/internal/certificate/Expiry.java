package io.concordat.net.internal.certificate;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The first to expire of a process's certificate, its intermediate authorities and the authority above them. */
record Expiry(X509Certificate certificate) {
    private static final Duration LONGEST_NOTICE = Duration.ofDays(30);

    /** Tools renew when a half or a third of the life is left, so a later warning means that they have failed. */
    private static final int NOTICES_PER_LIFE = 5;

    private static final Comparator<X509Certificate> BY_END = Comparator.comparing(X509Certificate::getNotAfter);

    /** Empty without a certificate. */
    static Optional<Expiry> of(TlsCredentials credentials) {
        // While an authority is renewed, the file has it twice.
        Optional<X509Certificate> root = credentials.authorities().stream()
                .filter(authority -> credentials.chain().stream()
                        .anyMatch(one -> one.getIssuerX500Principal().equals(authority.getSubjectX500Principal())))
                .max(BY_END);
        return Stream.concat(credentials.chain().stream(), root.stream())
                .min(BY_END)
                .map(Expiry::new);
    }

    Instant end() {
        return certificate.getNotAfter().toInstant();
    }

    /** Null while there is enough time. The text changes with each day, and at the end. */
    @Nullable
    String warning(Instant now) {
        Duration left = Duration.between(now, end());
        Duration life = Duration.between(certificate.getNotBefore().toInstant(), end());
        if (left.compareTo(LONGEST_NOTICE) > 0 || left.compareTo(life.dividedBy(NOTICES_PER_LIFE)) > 0) {
            return null;
        }
        return Authorities.named(certificate)
                + (left.isNegative()
                        ? " expired at " + end()
                        : " expires at " + end() + ", within " + (left.toDays() + 1)
                                + (left.toDays() == 0 ? " day" : " days"));
    }
}
