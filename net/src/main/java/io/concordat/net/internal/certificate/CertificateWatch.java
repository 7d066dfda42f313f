package io.concordat.net.internal.certificate;

import io.concordat.transport.wire.CertificateWire.CertificateStatus;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The certificates of all ports of a process, and what its status says about them. Thread-safe. */
public final class CertificateWatch {
    private final @Nullable TlsCertificates own;
    private final List<RenewedFiles<?>> fronts = new CopyOnWriteArrayList<>();

    /** The context of a service's front, in a node that watches the front's certificate too. */
    public interface Owner {
        CertificateWatch certificateWatch();
    }

    public CertificateWatch(@Nullable TlsCertificates own) {
        this.own = own;
    }

    /** Until the result is run. */
    public Runnable add(RenewedFiles<?> front) {
        fronts.add(front);
        return () -> fronts.remove(front);
    }

    public boolean isEmpty() {
        return own == null && fronts.isEmpty();
    }

    /** Reads the files. */
    public void refresh() {
        if (own != null) {
            own.refresh();
        }
        fronts.forEach(RenewedFiles::refresh);
    }

    /** A warning that names the first certificate to expire among those whose renewal is overdue. */
    public Optional<String> warning() {
        return Expiry.mostUrgent(paths().flatMap(TrustPath::expiries), Instant.now());
    }

    /** When the first certificate expires. */
    public Optional<Instant> end() {
        return paths().flatMap(path -> path.end().stream()).min(Comparator.naturalOrder());
    }

    /** Empty without a certificate. */
    public Optional<CertificateStatus> status() {
        return end().map(end -> {
            CertificateStatus.Builder status = CertificateStatus.newBuilder()
                    .setExpiresMillis(end.toEpochMilli())
                    .setWarning(warning().orElse(""));
            if (own != null) {
                status.addAllTrusted(own.current().authorities().keys);
                TrustPath path = own.renewed.path();
                // Otherwise a peer may trust an authority of which this node has no certificate.
                if (path.reachesRoot()
                        && path.certificates().containsAll(own.current().own().chain())) {
                    status.addAllIssuers(Authorities.fingerprints(path.certificates()));
                }
            }
            return status.build();
        });
    }

    private Stream<TrustPath> paths() {
        return Stream.concat(
                Stream.ofNullable(own).map(files -> files.renewed.path()),
                fronts.stream().map(RenewedFiles::path));
    }
}
