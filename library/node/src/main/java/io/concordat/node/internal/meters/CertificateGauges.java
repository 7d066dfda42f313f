package io.concordat.node.internal.meters;

import io.concordat.net.NettyTransport;
import io.concordat.net.internal.certificate.CertificateWatch;
import io.concordat.net.internal.certificate.TlsCertificates;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** When a node's certificate needs a renewal, and whom {@code tls.require} would lock out. */
public final class CertificateGauges {
    private CertificateGauges() {}

    public static List<NodeGauge> of(NettyTransport transport) {
        CertificateWatch watch = transport.certificateWatch();
        NodeGauge overdue = new NodeGauge(
                "certificate.renewal.overdue",
                "1 if a certificate of any port, or an authority above it, is near its end or past it",
                () -> watch.warning().isPresent() ? 1 : 0);
        NodeGauge expired = new NodeGauge(
                "certificate.expired",
                "1 if a certificate of any port, or an authority above it, has expired",
                () -> watch.end().filter(Instant.now()::isAfter).isPresent() ? 1 : 0);
        TlsCertificates certificates = transport.certificates();
        if (certificates == null) {
            return List.of(overdue, expired);
        }
        return List.of(
                overdue,
                expired,
                new NodeGauge(
                        "certificate.remaining.seconds",
                        "until the certificate in use, or an authority above it, expires",
                        () -> Duration.between(
                                        Instant.now(), certificates.expiry().orElseThrow())
                                .toSeconds()),
                new NodeGauge(
                        "connections.without.ca",
                        "open connections whose other side has no tls.ca",
                        transport::connectionsWithoutAuthority),
                new NodeGauge(
                        "connections.without.certificate",
                        "open connections whose other side has no tls.certificate",
                        transport::connectionsWithoutCertificate));
    }
}
