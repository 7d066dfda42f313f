package io.concordat.etcd.internal.tls;

import io.concordat.bytes.Bytes;
import io.concordat.runtime.internal.SavedText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.RSAPrivateKey;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;

/** What a PEM file held when it was read. It may have certificates and a key in any order, and text between them. */
record PemFile(Path name, Bytes content) {
    private static final int LARGEST = 4 << 20;

    static PemFile read(Path name) throws IOException {
        try (InputStream in = Files.newInputStream(name)) {
            byte[] content = in.readNBytes(LARGEST + 1);
            if (content.length > LARGEST) {
                throw new IOException(name + " is larger than 4 MiB");
            }
            return new PemFile(name, Bytes.wrap(content));
        }
    }

    /** At least one. */
    X509Certificate[] certificates() throws IOException {
        List<X509Certificate> found = new ArrayList<>();
        for (PemObject block : blocks()) {
            if (block.getType().endsWith("CERTIFICATE")) {
                try {
                    found.add((X509Certificate) CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(block.getContent())));
                } catch (GeneralSecurityException e) {
                    throw new IOException(name + " has a damaged certificate: " + e.getMessage(), e);
                }
            }
        }
        if (found.isEmpty()) {
            throw new IOException(name + " has no line -----BEGIN CERTIFICATE-----");
        }
        return found.toArray(X509Certificate[]::new);
    }

    /** {@code algorithm}: that of the certificate's public key. */
    PrivateKey key(String algorithm) throws IOException {
        PemObject block = blocks().stream()
                .filter(one -> one.getType().endsWith("PRIVATE KEY"))
                .findFirst()
                .orElseThrow(() -> new IOException(name + " has no private key in PKCS #8, PKCS #1 or SEC 1"));
        // The older formats announce their encryption in a header.
        if (block.getType().startsWith("ENCRYPTED") || !block.getHeaders().isEmpty()) {
            throw new IOException(name + " is encrypted; `openssl pkey -in " + name + "` prints the plain key");
        }
        try {
            return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(asPkcs8(block)));
        } catch (GeneralSecurityException | RuntimeException e) {
            throw new IOException(name + " has no " + algorithm + " key, which the certificate needs", e);
        }
    }

    /** The JDK reads only this format. kubeadm, cfssl and cert-manager write the other two. */
    private static byte[] asPkcs8(PemObject block) throws IOException {
        return switch (block.getType()) {
            case "RSA PRIVATE KEY" -> {
                AlgorithmIdentifier rsa =
                        new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE);
                yield new PrivateKeyInfo(rsa, RSAPrivateKey.getInstance(block.getContent())).getEncoded();
            }
            case "EC PRIVATE KEY" -> {
                ECPrivateKey key = ECPrivateKey.getInstance(block.getContent());
                AlgorithmIdentifier curve =
                        new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, key.getParametersObject());
                yield new PrivateKeyInfo(curve, key).getEncoded();
            }
            default -> block.getContent();
        };
    }

    private List<PemObject> blocks() throws IOException {
        // A block that was pasted from YAML is indented.
        String text =
                SavedText.decode(content.toArray()).lines().map(String::strip).collect(Collectors.joining("\n"));
        List<PemObject> blocks = new ArrayList<>();
        try (PemReader reader = new PemReader(new StringReader(text))) {
            for (PemObject block = reader.readPemObject(); block != null; block = reader.readPemObject()) {
                blocks.add(block);
            }
        } catch (IOException | RuntimeException e) {
            throw new IOException(name + " is no complete PEM file: " + e.getMessage(), e);
        }
        return blocks;
    }

    /** The content may be a secret. */
    @Override
    public String toString() {
        return name.toString();
    }
}
