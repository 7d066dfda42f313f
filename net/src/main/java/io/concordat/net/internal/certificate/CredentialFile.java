package io.concordat.net.internal.certificate;

import io.concordat.bytes.Bytes;
import io.concordat.net.internal.text.SavedText;
import io.concordat.platform.internal.JdkProviders;
import io.concordat.text.internal.MailedText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import org.bouncycastle.asn1.ASN1InputStream;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.RSAPrivateKey;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.util.io.pem.PemObject;
import org.bouncycastle.util.io.pem.PemReader;
import org.jspecify.annotations.Nullable;

/**
 * What a file held when it was read. The content decides its format, whatever its name. PEM may have certificates and
 * a key in any order, and text between them.
 */
record CredentialFile(Path name, Bytes content) {
    private static final int LARGEST = 4 << 20;

    /** Tags of DER, or the dashes of PEM in UTF-16 without a mark, or after a part in another encoding. */
    private static final Pattern OTHER_FORMAT = Pattern.compile("[\\x02\\x06]|(-\\x00){4}|\\x{2d2d}{2}|\\x{2d00}{5}");

    static CredentialFile read(Path name) throws IOException {
        try {
            // A pipe could not be read again for a renewal.
            if (!Files.readAttributes(name, BasicFileAttributes.class).isRegularFile()) {
                throw new IOException(name + " is no regular file");
            }
            try (InputStream in = Files.newInputStream(name)) {
                byte[] content = in.readNBytes(LARGEST + 1);
                if (content.length > LARGEST) {
                    throw new IOException(name + " is larger than 4 MiB");
                }
                return new CredentialFile(name, Bytes.wrap(content));
            }
        } catch (NoSuchFileException e) {
            throw new IOException("there is no file " + name, e);
        } catch (AccessDeniedException e) {
            throw new IOException("this user may not read " + name, e);
        }
    }

    /** PKCS #12 is a sequence that begins with the version 3. The JDK's older format has a magic number. */
    boolean isKeyStore() {
        return isJks() || start().matches("30(80|81..|82....|83......)020103.*");
    }

    boolean isJks() {
        return start().startsWith("feedfeed");
    }

    private boolean isDer() {
        return start().matches("308[0-3].*");
    }

    /** The version field of X.509 v3, which is also found within UTF-16. */
    private boolean hasDerCertificate() {
        return content.toHex().contains("a003020102");
    }

    private String start() {
        return content.slice(0, Math.min(8, content.length())).toHex();
    }

    /** The first line. */
    char[] password() throws IOException {
        return SavedText.decode(content.toArray(), name.toString())
                .lines()
                .findFirst()
                .orElse("")
                .toCharArray();
    }

    /** For a file with a password. */
    IOException doesNotOpen(CredentialFile encrypted, Exception cause) throws IOException {
        String text = new String(password());
        String hint = "";
        if (!text.equals(text.strip())) {
            hint = "; it begins or ends with a space, which counts";
        } else if (!text.matches("[ -~]*")) {
            hint = "; Java may refuse a password with characters outside ASCII";
        }
        return new IOException("the password in " + name + " does not open " + encrypted + hint, cause);
    }

    /** At least one, from PEM, DER or PKCS #7. */
    List<X509Certificate> certificates() throws IOException {
        List<X509Certificate> found = new ArrayList<>();
        try {
            CertificateFactory factory = JdkProviders.certificates();
            for (PemObject block : isDer() ? derBlocks() : blocks()) {
                InputStream encoded = new ByteArrayInputStream(block.getContent());
                if (block.getType().equals("CERTIFICATE") || block.getType().equals("PKCS7")) {
                    factory.generateCertificates(encoded).forEach(one -> found.add((X509Certificate) one));
                } else if (block.getType().endsWith("CERTIFICATE")) {
                    // OpenSSL's TRUSTED CERTIFICATE has further data after it.
                    found.add((X509Certificate) factory.generateCertificate(encoded));
                }
            }
        } catch (GeneralSecurityException e) {
            throw new IOException(name + " has a damaged certificate: " + e.getMessage(), e);
        }
        if (found.isEmpty()) {
            throw new IOException(
                    name + (content.isEmpty() ? " is empty" : " has no line -----BEGIN CERTIFICATE-----"));
        }
        return found;
    }

    /** {@code algorithm}: that of the certificate's public key. */
    PrivateKey key(String algorithm, @Nullable CredentialFile password) throws IOException {
        PemObject block = blocks().stream()
                .filter(one -> one.getType().endsWith("PRIVATE KEY"))
                .findFirst()
                .orElseThrow(() -> new IOException(name + " has no private key in PEM (PKCS #8, PKCS #1 or SEC 1)"));
        boolean encrypted = block.getType().startsWith("ENCRYPTED");
        // The older formats announce their encryption in a header.
        if (!block.getHeaders().isEmpty() || (encrypted && password == null)) {
            throw new IOException(
                    name + " is encrypted" + (encrypted ? ", and there is no password" : " in an old format")
                            + "; `openssl pkey -in " + name + "` prints the plain key");
        }
        byte[] decrypted = encrypted && password != null ? decrypted(block, password) : null;
        try {
            return JdkProviders.keys(algorithm)
                    .generatePrivate(new PKCS8EncodedKeySpec(decrypted == null ? asPkcs8(block) : decrypted));
        } catch (GeneralSecurityException | RuntimeException e) {
            throw new IOException(name + " has no " + algorithm + " key, which the certificate needs", e);
        }
    }

    private byte[] decrypted(PemObject block, CredentialFile password) throws IOException {
        EncryptedPrivateKeyInfo info;
        Cipher cipher;
        try {
            info = new EncryptedPrivateKeyInfo(block.getContent());
            // For PBES2, JDK 17 names the scheme only in the parameters.
            String scheme = info.getAlgName().startsWith("PBEWith")
                    ? info.getAlgName()
                    : String.valueOf(info.getAlgParameters());
            cipher = Cipher.getInstance(scheme, JdkProviders.of("Cipher", scheme));
            cipher.init(
                    Cipher.DECRYPT_MODE,
                    SecretKeyFactory.getInstance(scheme, JdkProviders.of("SecretKeyFactory", scheme))
                            .generateSecret(new PBEKeySpec(password.password())),
                    info.getAlgParameters());
        } catch (GeneralSecurityException | IOException | RuntimeException e) {
            throw new IOException(
                    "Java cannot decrypt " + name + ": " + e.getMessage() + "; `openssl pkcs8 -topk8 -v2 aes256 -in "
                            + name + "` prints the key with an encryption that it knows",
                    e);
        }
        try {
            return info.getKeySpec(cipher).getEncoded();
        } catch (GeneralSecurityException e) {
            throw password.doesNotOpen(this, e);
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

    /** The JDK would ignore whatever follows PKCS #7, and text that it cannot read. */
    private List<PemObject> derBlocks() throws IOException {
        List<PemObject> blocks = new ArrayList<>();
        CredentialFile rest = this;
        while (rest.isDer()) {
            ByteArrayInputStream in = new ByteArrayInputStream(rest.content.toArray());
            try {
                new ASN1InputStream(in).readObject();
            } catch (IOException | RuntimeException e) {
                throw new IOException(name + " has a damaged certificate: " + e.getMessage(), e);
            }
            int length = rest.content.length() - in.available();
            blocks.add(
                    new PemObject("CERTIFICATE", rest.content.slice(0, length).toArray()));
            rest = new CredentialFile(name, rest.content.slice(length, in.available()));
        }
        blocks.addAll(rest.blocks());
        return blocks;
    }

    private List<PemObject> blocks() throws IOException {
        // A block that was pasted from YAML is indented, and files that were joined may lack the line end between them.
        String text = MailedText.rows(SavedText.decodeAnything(content.toArray()))
                .collect(Collectors.joining("\n"))
                .replace("----------BEGIN ", "-----\n-----BEGIN ");
        if (OTHER_FORMAT.matcher(text).find() || hasDerCertificate()) {
            throw new IOException(name + " has binary data or a second encoding where PEM is expected; convert DER with"
                    + " `openssl x509 -inform der` or `openssl pkey -inform der`, and save all parts as UTF-8");
        }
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
