package io.concordat.net.internal.certificate;

import io.concordat.error.internal.Causes;
import io.concordat.platform.internal.JdkProviders;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStore.PrivateKeyEntry;
import java.security.UnrecoverableKeyException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A file in PKCS #12, or in the JDK's older format. Without a {@code password} the empty one is tried. */
record KeyStoreFile(CredentialFile file, @Nullable CredentialFile password) {
    /** The only key, with its chain. */
    PrivateKeyEntry entry() throws IOException {
        try {
            KeyStore store = open(characters());
            List<String> keys = aliases(store, PrivateKeyEntry.class);
            if (keys.size() != 1) {
                throw new IOException(file + " must have one private key with its certificate, but has "
                        + (keys.isEmpty() ? "none that Java reads; it skips a key that is not encrypted" : keys));
            }
            return (PrivateKeyEntry) store.getEntry(keys.get(0), new KeyStore.PasswordProtection(characters()));
        } catch (GeneralSecurityException | RuntimeException e) {
            throw explained(e);
        }
    }

    /** At least one. */
    List<X509Certificate> trusted() throws IOException {
        List<X509Certificate> found = new ArrayList<>();
        try {
            // JKS does not encrypt certificates, so a trust store may have another password than the key store.
            KeyStore store = open(file.isJks() ? null : characters());
            for (String alias : aliases(store, KeyStore.TrustedCertificateEntry.class)) {
                found.add((X509Certificate) store.getCertificate(alias));
            }
        } catch (GeneralSecurityException | RuntimeException e) {
            throw explained(e);
        }
        if (found.isEmpty()) {
            throw new IOException(file + " has no certificate that is marked as trusted, as `keytool -importcert`"
                    + " marks it; give the authorities as PEM");
        }
        return found;
    }

    private KeyStore open(char @Nullable [] secret) throws GeneralSecurityException, IOException {
        KeyStore store = JdkProviders.keyStore();
        try {
            store.load(new ByteArrayInputStream(file.content().toArray()), secret);
        } catch (IOException e) {
            throw explained(e);
        }
        return store;
    }

    private static List<String> aliases(KeyStore store, Class<? extends KeyStore.Entry> kind)
            throws GeneralSecurityException {
        List<String> found = new ArrayList<>();
        for (String alias : Collections.list(store.aliases())) {
            if (store.entryInstanceOf(alias, kind)) {
                found.add(alias);
            }
        }
        return found;
    }

    private char[] characters() throws IOException {
        return password == null ? new char[0] : password.password();
    }

    private IOException explained(Exception e) throws IOException {
        if (!(e instanceof UnrecoverableKeyException || e.getCause() instanceof UnrecoverableKeyException)) {
            return new IOException(file + " is no complete key store: " + Causes.plain(e), e);
        } else if (password == null) {
            return new IOException(file + " is encrypted, and there is no password", e);
        }
        return password.doesNotOpen(file, e);
    }
}
