package io.concordat.etcd.internal.tls;

import io.concordat.error.internal.Causes;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS context for the next connection. As in etcd, the files are read for each connection, so that a renewal needs
 * no restart. A renewal replaces one file after the other; until they fit together, the last good context stays.
 * Thread-safe.
 */
public final class TlsFiles implements Supplier<SslContext> {
    private static final Logger LOG = LoggerFactory.getLogger(TlsFiles.class);

    private final Path certificate;
    private final Path key;
    private final @Nullable Path authorities;
    private Contents seen;
    private SslContext context;
    private String reported = "";

    private record Contents(PemFile certificate, PemFile key, @Nullable PemFile authorities) {}

    /** {@code authorities}: null if clients need no certificate. Throws if the files cannot be used. */
    public TlsFiles(Path certificate, Path key, @Nullable Path authorities) throws IOException {
        this.certificate = certificate;
        this.key = key;
        this.authorities = authorities;
        this.seen = read(certificate, key, authorities);
        this.context = context(seen);
    }

    private static Contents read(Path certificate, Path key, @Nullable Path authorities) throws IOException {
        return new Contents(
                PemFile.read(certificate), PemFile.read(key), authorities == null ? null : PemFile.read(authorities));
    }

    @Override
    public synchronized SslContext get() {
        try {
            Contents now = read(certificate, key, authorities);
            if (!now.equals(seen)) {
                seen = now;
                context = context(now);
                reported = "";
                LOG.info(
                        "The TLS files of the etcd endpoint have changed. New connections get the certificate that is"
                                + " valid until {}.",
                        now.certificate.certificates()[0].getNotAfter().toInstant());
            }
        } catch (IOException e) {
            String why = Causes.plain(e);
            if (!why.equals(reported)) {
                reported = why;
                LOG.warn(
                        "The changed TLS files of the etcd endpoint cannot be used: {}. The earlier ones stay in use."
                                + " Complete the renewal before their certificate expires.",
                        why);
            }
        }
        return context;
    }

    private static SslContext context(Contents files) throws IOException {
        X509Certificate[] chain = files.certificate.certificates();
        PublicKey certified = chain[0].getPublicKey();
        PrivateKey key = files.key.key(certified.getAlgorithm());
        try {
            if (!belongTogether(certified, key)) {
                throw new IOException(files.key + " is not the key of the first certificate in " + files.certificate);
            }
            SslContextBuilder builder = SslContextBuilder.forServer(key, chain)
                    .sslProvider(SslProvider.JDK)
                    // A client that offers both wants the gateway: gRPC offers only h2.
                    .applicationProtocolConfig(new ApplicationProtocolConfig(
                            ApplicationProtocolConfig.Protocol.ALPN,
                            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                            "http/1.1",
                            "h2"));
            if (files.authorities != null) {
                builder.trustManager(files.authorities.certificates()).clientAuth(ClientAuth.REQUIRE);
            }
            return builder.build();
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(files.key + " cannot be used with " + files.certificate + ": " + e.getMessage(), e);
        }
    }

    /** The JDK takes any pair, and then fails each handshake. */
    private static boolean belongTogether(PublicKey certified, PrivateKey key) throws GeneralSecurityException {
        if (certified instanceof RSAKey one && key instanceof RSAKey other) {
            return one.getModulus().equals(other.getModulus());
        }
        String algorithm =
                switch (key.getAlgorithm()) {
                    case "EC" -> "SHA256withECDSA";
                    case "DSA" -> "SHA256withDSA";
                    default -> key.getAlgorithm();
                };
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(key);
        signature.update(certified.getEncoded());
        byte[] signed = signature.sign();
        signature.initVerify(certified);
        signature.update(certified.getEncoded());
        return signature.verify(signed);
    }
}
