package io.concordat.net.internal.certificate;

import io.concordat.platform.internal.JdkProviders;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Where a process finds its {@link TlsCredentials}. Every error names the file and the cause.
 *
 * @param key null if it is in the file of the certificate
 * @param password the file with the password of each of the other files that is encrypted
 */
public record CredentialFiles(
        @Nullable Path certificate, @Nullable Path key, @Nullable Path authorities, @Nullable Path password) {
    Contents read() throws IOException {
        return new Contents(read(certificate), read(key), read(authorities), read(password));
    }

    private static @Nullable CredentialFile read(@Nullable Path file) throws IOException {
        return file == null ? null : CredentialFile.read(file);
    }

    /** Equal for as long as no file has changed. */
    record Contents(
            @Nullable CredentialFile certificate,
            @Nullable CredentialFile key,
            @Nullable CredentialFile authorities,
            @Nullable CredentialFile password) {
        TlsCredentials parse() throws IOException {
            if (certificate == null) {
                return new TlsCredentials(List.of(), null, trusted());
            }
            if (certificate.isKeyStore()) {
                if (key != null && !key.equals(certificate)) {
                    throw new IOException(certificate + " is a key store with its own key, so leave out " + key);
                }
                PrivateKeyEntry entry = new KeyStoreFile(certificate, password).entry();
                List<X509Certificate> chain = Stream.of(entry.getCertificateChain())
                        .map(X509Certificate.class::cast)
                        .toList();
                return paired(chain, entry.getPrivateKey(), certificate);
            }
            // Some tools write the authorities first.
            List<X509Certificate> chain = certificate.certificates().stream()
                    .sorted(Comparator.comparing(one -> one.getBasicConstraints() >= 0))
                    .toList();
            CredentialFile ofKey = Objects.requireNonNullElse(key, certificate);
            return paired(chain, ofKey.key(chain.get(0).getPublicKey().getAlgorithm(), password), ofKey);
        }

        private List<X509Certificate> trusted() throws IOException {
            if (authorities == null) {
                return List.of();
            }
            return authorities.isKeyStore()
                    ? new KeyStoreFile(authorities, password).trusted()
                    : authorities.certificates();
        }

        private TlsCredentials paired(List<X509Certificate> chain, PrivateKey secret, CredentialFile ofKey)
                throws IOException {
            List<X509Certificate> shown = new ArrayList<>(chain);
            PrivateKey own;
            try {
                // A key store gets both keys from whichever provider the program prefers.
                shown.set(0, JdkKeyCertificate.of(chain.get(0)));
                own = secret.getAlgorithm().equals(shown.get(0).getPublicKey().getAlgorithm())
                        ? secret
                        : JdkProviders.keys(secret.getAlgorithm())
                                .generatePrivate(new PKCS8EncodedKeySpec(secret.getEncoded()));
                if (!belongTogether(shown.get(0).getPublicKey(), own)) {
                    throw new IOException(ofKey + " is not the key of the first certificate in " + certificate);
                }
            } catch (GeneralSecurityException | RuntimeException e) {
                throw new IOException(ofKey + " cannot be used with " + certificate + ": " + e.getMessage(), e);
            }
            return new TlsCredentials(List.copyOf(shown), own, trusted());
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
