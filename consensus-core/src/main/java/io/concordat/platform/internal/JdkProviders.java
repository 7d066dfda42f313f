package io.concordat.platform.internal;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the JDK's own security providers, wherever the program has put others. Providers differ in the names of keys
 * and in the files that they read, and some implementations of TLS lack Ed25519.
 */
public final class JdkProviders {
    /** In the JDK's order, because asking for one loads all that precede it. */
    private static final List<String> NAMES = List.of("SUN", "SunRsaSign", "SunEC", "SunJSSE", "SunJCE");

    private JdkProviders() {}

    /** Where the JDK's provider was removed or restricted, as on a FIPS host, this is the one that the JVM prefers. */
    public static Provider of(String type, String algorithm) throws NoSuchAlgorithmException {
        for (String name : NAMES) {
            Provider provider = Security.getProvider(name);
            if (provider != null && provider.getService(type, algorithm) != null) {
                return provider;
            }
        }
        return Stream.of(Security.getProviders())
                .filter(provider -> provider.getService(type, algorithm) != null)
                .findFirst()
                .orElseThrow(() -> new NoSuchAlgorithmException("no provider has the " + type + " " + algorithm));
    }

    /** Also takes Bouncy Castle's name for the keys that the JDK calls EC. */
    public static KeyFactory keys(String algorithm) throws NoSuchAlgorithmException {
        String name = algorithm.equals("ECDSA") ? "EC" : algorithm;
        return KeyFactory.getInstance(name, of("KeyFactory", name));
    }

    public static CertificateFactory certificates() throws GeneralSecurityException {
        return CertificateFactory.getInstance("X.509", of("CertificateFactory", "X.509"));
    }

    public static KeyStore keyStore() throws GeneralSecurityException {
        return KeyStore.getInstance("PKCS12", of("KeyStore", "PKCS12"));
    }

    public static Provider tls() throws NoSuchAlgorithmException {
        return of("SSLContext", "TLSv1.3");
    }
}
