package io.concordat.etcd.internal.tls;

import io.concordat.net.internal.certificate.CertificateWatch;
import io.concordat.net.internal.certificate.CredentialFiles;
import io.concordat.net.internal.certificate.RenewedFiles;
import io.concordat.net.internal.certificate.SoleIdentity;
import io.concordat.net.internal.certificate.TlsCredentials;
import io.concordat.platform.internal.JdkProviders;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The TLS context for the next connection. As in etcd, the files are read for each connection, so that a renewal needs
 * no restart. Thread-safe.
 */
public final class TlsFiles implements Supplier<SslContext> {
    private final RenewedFiles<SslContext> context;

    /** {@code authorities}: null if clients need no certificate. Throws if the files cannot be used. */
    public TlsFiles(Path certificate, Path key, @Nullable Path authorities) throws IOException {
        this.context = new RenewedFiles<>(
                "the etcd endpoint",
                new CredentialFiles(certificate, key, authorities, null),
                credentials -> context(credentials, certificate));
    }

    /** Lets the node report their expiry, until the result is run. */
    public Runnable watchedBy(CertificateWatch watch) {
        return watch.add(context);
    }

    @Override
    public SslContext get() {
        return context.refresh();
    }

    private static SslContext context(TlsCredentials credentials, Path certificate) throws IOException {
        try {
            SslContextBuilder builder = SslContextBuilder.forServer(
                            new SoleIdentity(Objects.requireNonNull(credentials.key()), credentials.chain()))
                    .sslProvider(SslProvider.JDK)
                    .sslContextProvider(JdkProviders.tls())
                    // A client that offers both wants the gateway: gRPC offers only h2.
                    .applicationProtocolConfig(new ApplicationProtocolConfig(
                            ApplicationProtocolConfig.Protocol.ALPN,
                            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                            "http/1.1",
                            "h2"));
            if (!credentials.authorities().isEmpty()) {
                builder.trustManager(credentials.authorities()).clientAuth(ClientAuth.REQUIRE);
            }
            return builder.build();
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(certificate + " cannot be used: " + e.getMessage(), e);
        }
    }
}
