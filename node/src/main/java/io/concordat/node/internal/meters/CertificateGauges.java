package io.concordat.node.internal.meters;

import io.concordat.net.NettyTransport;
import io.concordat.net.internal.certificate.TlsCertificates;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** When a node's certificate needs a renewal, and whom {@code tls.require} would lock out. */
public final class CertificateGauges {
    private CertificateGauges() {}

    /** None for a node without a certificate. */
    public static List<NodeGauge> of(NettyTransport transport) {
        TlsCertificates certificates = transport.certificates();
        if (certificates == null) {
            return List.of();
        }
        return List.of(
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
