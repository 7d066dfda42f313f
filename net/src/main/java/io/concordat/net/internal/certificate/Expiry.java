package io.concordat.net.internal.certificate;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** When a certificate ends, and from when its renewal is overdue. */
record Expiry(X509Certificate certificate) {
    private static final Duration LONGEST_NOTICE = Duration.ofDays(30);

    /** Tools renew with a tenth of the life left at the latest, so a later warning means that they have failed. */
    private static final int NOTICES_PER_LIFE = 12;

    /** Each certificate has its own notice, so a short-lived one does not hide the end of its authority. */
    static Optional<String> mostUrgent(Stream<Expiry> all, Instant now) {
        return all.sorted(Comparator.comparing(Expiry::end))
                .flatMap(expiry -> Stream.ofNullable(expiry.warning(now)))
                .findFirst();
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
