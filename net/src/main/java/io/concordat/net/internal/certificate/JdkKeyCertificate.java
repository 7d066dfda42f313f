package io.concordat.net.internal.certificate;

import io.concordat.platform.internal.JdkProviders;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.NoSuchAlgorithmException;
import java.security.NoSuchProviderException;
import java.security.Principal;
import java.security.PublicKey;
import java.security.SignatureException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.security.spec.X509EncodedKeySpec;
import java.util.Date;
import java.util.Set;

/**
 * A certificate that returns its key as the JDK represents it. Even the JDK's certificates get their key from the
 * preferred provider. Bouncy Castle calls it Ed25519, and the JDK's TLS shows a certificate only if it is called EdDSA.
 */
@SuppressWarnings("deprecation") // two abstract methods are deprecated
public final class JdkKeyCertificate extends X509Certificate {
    private static final long serialVersionUID = 1;

    private final X509Certificate original;
    private final PublicKey key;

    private JdkKeyCertificate(X509Certificate original, PublicKey key) {
        this.original = original;
        this.key = key;
    }

    /** {@code original}, if its key has the right name. */
    public static X509Certificate of(X509Certificate original) throws GeneralSecurityException {
        PublicKey found = original.getPublicKey();
        PublicKey key =
                JdkProviders.keys(found.getAlgorithm()).generatePublic(new X509EncodedKeySpec(found.getEncoded()));
        return key.getAlgorithm().equals(found.getAlgorithm()) ? original : new JdkKeyCertificate(original, key);
    }

    @Override
    public PublicKey getPublicKey() {
        return key;
    }

    @Override
    public byte[] getEncoded() throws CertificateEncodingException {
        return original.getEncoded();
    }

    @Override
    public byte[] getTBSCertificate() throws CertificateEncodingException {
        return original.getTBSCertificate();
    }

    @Override
    public void verify(PublicKey issuer)
            throws CertificateException, NoSuchAlgorithmException, InvalidKeyException, NoSuchProviderException,
                    SignatureException {
        original.verify(issuer);
    }

    @Override
    public void verify(PublicKey issuer, String provider)
            throws CertificateException, NoSuchAlgorithmException, InvalidKeyException, NoSuchProviderException,
                    SignatureException {
        original.verify(issuer, provider);
    }

    @Override
    public void checkValidity() throws CertificateExpiredException, CertificateNotYetValidException {
        original.checkValidity();
    }

    @Override
    public void checkValidity(Date date) throws CertificateExpiredException, CertificateNotYetValidException {
        original.checkValidity(date);
    }

    @Override
    public int getVersion() {
        return original.getVersion();
    }

    @Override
    public BigInteger getSerialNumber() {
        return original.getSerialNumber();
    }

    @Override
    public Principal getIssuerDN() {
        return original.getIssuerDN();
    }

    @Override
    public Principal getSubjectDN() {
        return original.getSubjectDN();
    }

    @Override
    public Date getNotBefore() {
        return original.getNotBefore();
    }

    @Override
    public Date getNotAfter() {
        return original.getNotAfter();
    }

    @Override
    public byte[] getSignature() {
        return original.getSignature();
    }

    @Override
    public String getSigAlgName() {
        return original.getSigAlgName();
    }

    @Override
    public String getSigAlgOID() {
        return original.getSigAlgOID();
    }

    @Override
    public byte[] getSigAlgParams() {
        return original.getSigAlgParams();
    }

    @Override
    public boolean[] getIssuerUniqueID() {
        return original.getIssuerUniqueID();
    }

    @Override
    public boolean[] getSubjectUniqueID() {
        return original.getSubjectUniqueID();
    }

    @Override
    public boolean[] getKeyUsage() {
        return original.getKeyUsage();
    }

    @Override
    public int getBasicConstraints() {
        return original.getBasicConstraints();
    }

    @Override
    public boolean hasUnsupportedCriticalExtension() {
        return original.hasUnsupportedCriticalExtension();
    }

    @Override
    public Set<String> getCriticalExtensionOIDs() {
        return original.getCriticalExtensionOIDs();
    }

    @Override
    public Set<String> getNonCriticalExtensionOIDs() {
        return original.getNonCriticalExtensionOIDs();
    }

    @Override
    public byte[] getExtensionValue(String oid) {
        return original.getExtensionValue(oid);
    }

    @Override
    public String toString() {
        return original.toString();
    }
}
