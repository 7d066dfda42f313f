package io.concordat.net.internal.tls;

import io.concordat.error.internal.Advice;
import io.concordat.net.internal.certificate.TlsCertificates;
import io.concordat.net.internal.certificate.TlsCertificates.InUse;
import io.concordat.net.internal.certificate.TlsCertificates.Required;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Which certificate one connection shows and accepts, at a side that has authorities. The sides agree by ALPN (RFC
 * 7301) that both have some. Otherwise they use the certificates of their enrolled keys, as without the setting.
 */
public final class CertificateChoice {
    static final String PROTOCOL = "concordat-ca/1";

    private static final String ISSUED = "issued";
    private static final String CORRECT = "Correct that certificate's file, or tls.ca.";
    private static final String NO_CERTIFICATE =
            Advice.with("the node has no certificate, which tls.require demands", "Set tls.certificate at that node.");

    private final InUse files;
    private final Required required;
    private volatile boolean shown;
    private volatile @Nullable String error;

    public CertificateChoice(TlsCertificates certificates) {
        this.files = certificates.current();
        this.required = certificates.required();
    }

    public void offer(SSLEngine engine) {
        if (engine.getUseClientMode()) {
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {PROTOCOL});
            engine.setSSLParameters(parameters);
        } else {
            engine.setWantClientAuth(true);
            engine.setHandshakeApplicationProtocolSelector(
                    (same, offered) -> offered.contains(PROTOCOL) ? PROTOCOL : "");
        }
    }

    /** Whether the other side's certificate was checked in this handshake, which a resumed session does not do. */
    boolean shown() {
        return shown;
    }

    /** Why the accepting side refuses; null if it does not. {@code member}: whether the other side comes as one. */
    @Nullable
    String refusal(boolean agreed, boolean member) {
        if (!agreed) {
            return required == Required.NONE ? null : Advice.with("the node requires certificates", "Set tls.ca.");
        }
        boolean needed = required == Required.ALL || (member && required == Required.MEMBERS);
        return needed && !shown ? Advice.with("the node requires a certificate", "Set tls.certificate.") : error;
    }

    private static boolean agreed(@Nullable SSLEngine engine) {
        return engine != null && PROTOCOL.equals(engine.getHandshakeApplicationProtocol());
    }

    /** {@code enrolled} has the certificate of the enrolled key. */
    public KeyManager keys(X509ExtendedKeyManager enrolled) {
        return new X509ExtendedKeyManager() {
            @Override
            public @Nullable String chooseEngineClientAlias(
                    String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
                if (agreed(engine)) {
                    return files.own().key() == null ? null : ISSUED;
                }
                return enrolled.chooseEngineClientAlias(keyTypes, issuers, engine);
            }

            /** A port that requires certificates never shows a self-signed one, not even to a scanner. */
            @Override
            public @Nullable String chooseEngineServerAlias(
                    String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
                return agreed(engine) || required != Required.NONE
                        ? ISSUED
                        : enrolled.chooseEngineServerAlias(keyType, issuers, engine);
            }

            @Override
            public X509Certificate[] getCertificateChain(String alias) {
                return alias.equals(ISSUED) ? files.own().chainAsArray() : enrolled.getCertificateChain(alias);
            }

            @Override
            public @Nullable PrivateKey getPrivateKey(String alias) {
                return alias.equals(ISSUED) ? files.own().key() : enrolled.getPrivateKey(alias);
            }

            @Override
            public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
                throw onlyEngines();
            }

            @Override
            public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
                throw onlyEngines();
            }

            @Override
            public String chooseClientAlias(String[] types, Principal @Nullable [] issuers, @Nullable Socket socket) {
                throw onlyEngines();
            }

            @Override
            public String chooseServerAlias(String type, Principal @Nullable [] issuers, @Nullable Socket socket) {
                throw onlyEngines();
            }
        };
    }

    /** {@code enrolled} checks the certificate of an enrolled key. */
    public TrustManager trust(X509ExtendedTrustManager enrolled) {
        return new X509ExtendedTrustManager() {
            /** The refusal follows the hello, as a REJECT with the reason. An alert of TLS would have none. */
            @Override
            public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
                    throws CertificateException {
                if (agreed(engine)) {
                    String invalid = files.authorities().validate(List.of(chain), true);
                    error = invalid == null ? null : Advice.with("at the node, " + invalid, CORRECT);
                    shown = true;
                } else if (required == Required.NONE) {
                    enrolled.checkClientTrusted(chain, authType, engine);
                }
            }

            @Override
            public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable SSLEngine engine)
                    throws CertificateException {
                if (agreed(engine)) {
                    String invalid = files.authorities().validate(List.of(chain), false);
                    if (invalid != null) {
                        throw new CertificateException(Advice.with("the node is not trusted: " + invalid, CORRECT));
                    }
                    shown = true;
                } else if (required == Required.NONE) {
                    enrolled.checkServerTrusted(chain, authType, engine);
                } else {
                    throw new CertificateException(NO_CERTIFICATE);
                }
            }

            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return new X509Certificate[0];
            }

            @Override
            public void checkClientTrusted(X509Certificate[] chain, String authType) {
                throw onlyEngines();
            }

            @Override
            public void checkClientTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket) {
                throw onlyEngines();
            }

            @Override
            public void checkServerTrusted(X509Certificate[] chain, String authType) {
                throw onlyEngines();
            }

            @Override
            public void checkServerTrusted(X509Certificate[] chain, String authType, @Nullable Socket socket) {
                throw onlyEngines();
            }
        };
    }

    private static UnsupportedOperationException onlyEngines() {
        return new UnsupportedOperationException("only for the handshake of an SSLEngine");
    }
}
