package io.concordat.release;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import org.bouncycastle.bcpg.ArmoredOutputStream;
import org.bouncycastle.bcpg.HashAlgorithmTags;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPPrivateKey;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPPublicKeyRing;
import org.bouncycastle.openpgp.PGPSecretKey;
import org.bouncycastle.openpgp.PGPSecretKeyRing;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.openpgp.PGPSignatureGenerator;
import org.bouncycastle.openpgp.PGPSignatureList;
import org.bouncycastle.openpgp.PGPSignatureSubpacketGenerator;
import org.bouncycastle.openpgp.PGPUtil;
import org.bouncycastle.openpgp.api.OpenPGPCertificate;
import org.bouncycastle.openpgp.bc.BcPGPObjectFactory;
import org.bouncycastle.openpgp.operator.bc.BcPBESecretKeyDecryptorBuilder;
import org.bouncycastle.openpgp.operator.bc.BcPGPContentSignerBuilder;
import org.bouncycastle.openpgp.operator.bc.BcPGPContentVerifierBuilderProvider;
import org.bouncycastle.openpgp.operator.bc.BcPGPDigestCalculatorProvider;

/** The primary key of an OpenPGP key ring. It makes and verifies detached signatures, as in an .asc file. */
record SigningKey(PGPPublicKey publicKey, PGPPrivateKey privateKey) {
    /** @param exported what {@code gpg --export-secret-keys} prints, armored or not */
    static SigningKey read(byte[] exported, String passphrase) throws IOException {
        if (!(firstObject(exported) instanceof PGPSecretKeyRing ring)
                || ring.getSecretKey().isPrivateKeyEmpty()) {
            throw new IOException("the file has no secret primary key; use gpg --export-secret-keys");
        }
        PGPSecretKey primary = ring.getSecretKey();
        requireValidForSigning(ring);
        try {
            return new SigningKey(
                    primary.getPublicKey(),
                    primary.extractPrivateKey(new BcPBESecretKeyDecryptorBuilder(new BcPGPDigestCalculatorProvider())
                            .build(passphrase.toCharArray())));
        } catch (PGPException e) {
            throw new IOException("cannot unlock the key; set CONCORDAT_SIGNING_PASSPHRASE to its passphrase", e);
        }
    }

    /** Any key can compute a signature, but verifiers accept it only if the key's certificate allows it. */
    private static void requireValidForSigning(PGPSecretKeyRing ring) throws IOException {
        long seconds = ring.getPublicKey().getValidSeconds();
        Instant end = ring.getPublicKey().getCreationTime().toInstant().plusSeconds(seconds);
        if (seconds > 0 && end.isBefore(Instant.now())) {
            throw new IOException("the key expired at " + end);
        }
        if (ring.getPublicKey().hasRevocation()) {
            throw new IOException("the key has been revoked");
        }
        OpenPGPCertificate certificate =
                new OpenPGPCertificate(new PGPPublicKeyRing(List.of(withoutRevokedUsers(ring.getPublicKey()))));
        if (!certificate.getSigningKeys().contains(certificate.getPrimaryKey())) {
            throw new IOException("the primary key may not sign, and subkeys are not used;"
                    + " it needs a valid self-signature with the usage S, as gpg --list-keys shows it");
        }
    }

    /** Bouncy Castle may judge the whole key by a user ID that its owner has revoked. GnuPG ignores such an ID. */
    private static PGPPublicKey withoutRevokedUsers(PGPPublicKey key) {
        PGPPublicKey current = key;
        for (Iterator<byte[]> users = key.getRawUserIDs(); users.hasNext(); ) {
            byte[] user = users.next();
            List<PGPSignature> signatures = new ArrayList<>();
            key.getSignaturesForID(user).forEachRemaining(signatures::add);
            boolean revoked = signatures.stream()
                    .filter(signature -> signature.hasKeyIdentifier(key.getKeyIdentifier()))
                    .max(Comparator.comparing(PGPSignature::getCreationTime))
                    .filter(newest -> newest.getSignatureType() == PGPSignature.CERTIFICATION_REVOCATION)
                    .isPresent();
            if (revoked) {
                current = PGPPublicKey.removeCertification(current, user);
            }
        }
        return current;
    }

    private static Object firstObject(byte[] encoded) throws IOException {
        try (InputStream in = PGPUtil.getDecoderStream(new ByteArrayInputStream(encoded))) {
            Object first = new BcPGPObjectFactory(in).nextObject();
            return first == null ? "nothing" : first;
        }
    }

    String fingerprint() {
        return HexFormat.of().withUpperCase().formatHex(publicKey.getFingerprint());
    }

    byte[] sign(byte[] content) throws IOException {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try (ArmoredOutputStream armored = new ArmoredOutputStream(text)) {
            PGPSignatureGenerator generator = new PGPSignatureGenerator(
                    new BcPGPContentSignerBuilder(publicKey.getAlgorithm(), HashAlgorithmTags.SHA512), publicKey);
            generator.init(PGPSignature.BINARY_DOCUMENT, privateKey);
            // Central looks the key up by its fingerprint.
            PGPSignatureSubpacketGenerator issuer = new PGPSignatureSubpacketGenerator();
            issuer.setIssuerFingerprint(false, publicKey);
            generator.setHashedSubpackets(issuer.generate());
            generator.update(content);
            generator.generate().encode(armored);
        } catch (PGPException e) {
            throw new IOException("cannot sign with this key: " + e.getMessage(), e);
        }
        return text.toByteArray();
    }

    boolean verifies(byte[] content, byte[] signature) {
        try {
            if (!(firstObject(signature) instanceof PGPSignatureList list) || list.isEmpty()) {
                return false;
            }
            PGPSignature first = list.get(0);
            first.init(new BcPGPContentVerifierBuilderProvider(), publicKey);
            first.update(content);
            return first.verify();
        } catch (IOException | PGPException e) {
            return false;
        }
    }
}
