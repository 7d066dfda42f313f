package io.concordat.net.internal.certificate;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What {@link CredentialFiles} held at one moment.
 *
 * @param chain begins with the certificate of {@code key}; empty without a key
 * @param authorities empty if no file names any
 */
public record TlsCredentials(List<X509Certificate> chain, @Nullable PrivateKey key, List<X509Certificate> authorities) {
    public X509Certificate[] chainAsArray() {
        return chain.toArray(X509Certificate[]::new);
    }

    /** Without the key. */
    @Override
    public String toString() {
        return chain.isEmpty()
                ? "no certificate"
                : "the certificate " + Authorities.shown(chain.get(0).getSubjectX500Principal())
                        + ", which is valid until " + chain.get(0).getNotAfter().toInstant();
    }
}
