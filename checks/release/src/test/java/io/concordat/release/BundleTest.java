package io.concordat.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Date;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.bouncycastle.bcpg.HashAlgorithmTags;
import org.bouncycastle.bcpg.PublicKeyAlgorithmTags;
import org.bouncycastle.bcpg.PublicKeyPacket;
import org.bouncycastle.bcpg.SymmetricKeyAlgorithmTags;
import org.bouncycastle.bcpg.sig.KeyFlags;
import org.bouncycastle.crypto.generators.Ed25519KeyPairGenerator;
import org.bouncycastle.crypto.params.Ed25519KeyGenerationParameters;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPKeyRingGenerator;
import org.bouncycastle.openpgp.PGPPublicKey;
import org.bouncycastle.openpgp.PGPSecretKeyRing;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.openpgp.PGPSignatureGenerator;
import org.bouncycastle.openpgp.PGPSignatureSubpacketGenerator;
import org.bouncycastle.openpgp.operator.bc.BcPBESecretKeyEncryptorBuilder;
import org.bouncycastle.openpgp.operator.bc.BcPGPContentSignerBuilder;
import org.bouncycastle.openpgp.operator.bc.BcPGPDigestCalculatorProvider;
import org.bouncycastle.openpgp.operator.bc.BcPGPKeyPair;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Bundles the project's real POMs with a throwaway key. Javadoc takes minutes, so small jars take the place of the
 * built ones; {@code checks/acceptance/run central-bundle} uses those.
 */
@Tag("slow")
class BundleTest {
    private static final Path ROOT = Path.of("../..");
    private static final String PASSPHRASE = "throwaway";

    @TempDir
    static Path clone;

    private static SigningKey key;
    private static Map<String, byte[]> bundle;
    private static String node;

    @BeforeAll
    static void pack(@TempDir Path out) throws IOException, PGPException {
        key = SigningKey.read(newKey(0).generateSecretKeyRing().getEncoded(), PASSPHRASE);
        Files.copy(ROOT.resolve("pom.xml"), clone.resolve("pom.xml"));
        for (String module : Bundle.pom(ROOT).texts("modules/module")) {
            Path target = Files.createDirectories(clone.resolve(module).resolve("target"));
            Files.copy(ROOT.resolve(module).resolve("pom.xml"), target.resolveSibling("pom.xml"));
            Pom pom = Bundle.pom(clone.resolve(module));
            String name = pom.text("artifactId") + "-" + pom.version();
            jar(target.resolve(name + ".jar"), "A.class");
            jar(target.resolve(name + "-sources.jar"), "A.java");
            jar(target.resolve(name + "-javadoc.jar"), "index.html");
        }
        bundle = new TreeMap<>();
        try (ZipInputStream in = new ZipInputStream(Files.newInputStream(Bundle.write(clone, key, out)))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                bundle.put(entry.getName(), in.readAllBytes());
            }
        }
        node = Bundle.pom(ROOT.resolve("library/node")).stem();
    }

    private static PGPKeyRingGenerator newKey(long validSeconds) throws PGPException {
        return newKey(validSeconds, KeyFlags.CERTIFY_OTHER | KeyFlags.SIGN_DATA);
    }

    private static PGPKeyRingGenerator newKey(long validSeconds, int usage) throws PGPException {
        Ed25519KeyPairGenerator pairs = new Ed25519KeyPairGenerator();
        pairs.init(new Ed25519KeyGenerationParameters(new SecureRandom()));
        int algorithm = PublicKeyAlgorithmTags.EDDSA_LEGACY;
        Date created = Date.from(Instant.now().minusSeconds(3_600));
        PGPSignatureSubpacketGenerator validity = new PGPSignatureSubpacketGenerator();
        validity.setSignatureCreationTime(false, created);
        validity.setKeyFlags(false, usage);
        validity.setKeyExpirationTime(false, validSeconds);
        return new PGPKeyRingGenerator(
                PGPSignature.POSITIVE_CERTIFICATION,
                new BcPGPKeyPair(PublicKeyPacket.VERSION_4, algorithm, pairs.generateKeyPair(), created),
                "Throwaway",
                new BcPGPDigestCalculatorProvider().get(HashAlgorithmTags.SHA1),
                validity.generate(),
                null,
                new BcPGPContentSignerBuilder(algorithm, HashAlgorithmTags.SHA256),
                new BcPBESecretKeyEncryptorBuilder(SymmetricKeyAlgorithmTags.AES_128).build(PASSPHRASE.toCharArray()));
    }

    private static void jar(Path file, String entry) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(file))) {
            zip.putNextEntry(new ZipEntry(entry));
        }
    }

    @Test
    void theBundleHasEveryPublishedArtifactSignedAndNothingElse() throws IOException {
        assertThat(CentralRules.violations(bundle, key)).isEmpty();
        assertThat(node).matches("io/concordat/concordat-node/([0-9.]+)/concordat-node-\\1");
        assertThat(bundle)
                .containsKeys(node + ".pom.asc", node + ".jar.md5", node + "-sources.jar.sha1", node + "-javadoc.jar")
                .containsKeys(
                        Bundle.pom(ROOT).stem() + ".pom",
                        Bundle.pom(ROOT.resolve("library/bom")).stem() + ".pom");
        assertThat(bundle.keySet())
                .noneMatch(path -> path.matches(".*-(acceptance|examples|compatibility|release|stored-data)/.*"));
        assertThat(new String(bundle.get(node + ".jar.asc"), StandardCharsets.US_ASCII))
                .startsWith("-----BEGIN PGP SIGNATURE-----");
    }

    @Test
    void everyKindOfDefectIsNamed() throws IOException {
        Map<String, byte[]> damaged = new TreeMap<>(bundle);
        damaged.put(node + ".jar", bundle.get(node + "-sources.jar"));
        damaged.remove(node + "-javadoc.jar");
        damaged.put("io/concordat/concordat-node/maven-metadata.xml", new byte[1]);
        damaged.keySet().removeIf(path -> path.contains("/concordat-raft/"));
        String parent = Bundle.pom(ROOT).stem() + ".pom";
        String withoutScm = new String(bundle.get(parent), StandardCharsets.UTF_8).replaceAll("(?s)<scm.*</scm>", "");
        damaged.put(parent, withoutScm.getBytes(StandardCharsets.UTF_8));
        assertThat(CentralRules.violations(damaged, key))
                .contains(
                        node + ".jar has no valid signature",
                        node + ".jar.sha1 is wrong",
                        node + ".jar contains no .class",
                        node + "-javadoc.jar is missing",
                        node + " needs concordat-raft, which is missing",
                        node + ".pom has no scm/url",
                        "io/concordat/concordat-node/maven-metadata.xml belongs to no POM");
    }

    @Test
    void aSnapshotLeavesNoBundle(@TempDir Path other) throws IOException {
        String pom = Files.readString(ROOT.resolve("library/bom/pom.xml"));
        Files.writeString(other.resolve("pom.xml"), pom.replaceFirst("</version>", "-SNAPSHOT</version>"));
        assertThatThrownBy(() -> Bundle.write(other, key, other.resolve("out"))).hasMessageContaining("is a snapshot");
        assertThat(other.resolve("out")).doesNotExist();
    }

    @Test
    void aKeyThatMayOnlyCertifyIsRefused() throws IOException, PGPException {
        byte[] secret =
                newKey(0, KeyFlags.CERTIFY_OTHER).generateSecretKeyRing().getEncoded();
        assertThatThrownBy(() -> SigningKey.read(secret, PASSPHRASE)).hasMessageContaining("may not sign");
    }

    @Test
    void aRevokedKeyIsRefused() throws IOException, PGPException {
        PGPSecretKeyRing ring = newKey(0).generateSecretKeyRing();
        PGPPublicKey primary = ring.getPublicKey();
        PGPSignatureGenerator revocation = new PGPSignatureGenerator(
                new BcPGPContentSignerBuilder(primary.getAlgorithm(), HashAlgorithmTags.SHA256), primary);
        revocation.init(
                PGPSignature.KEY_REVOCATION,
                SigningKey.read(ring.getEncoded(), PASSPHRASE).privateKey());
        PGPPublicKey revoked = PGPPublicKey.addCertification(primary, revocation.generateCertification(primary));
        byte[] secret = PGPSecretKeyRing.insertOrReplacePublicKey(ring, revoked).getEncoded();
        assertThatThrownBy(() -> SigningKey.read(secret, PASSPHRASE)).hasMessageContaining("revoked");
    }

    @Test
    void aKeyThatCannotSignIsRefused() throws IOException, PGPException {
        PGPKeyRingGenerator other = newKey(0);
        byte[] secret = other.generateSecretKeyRing().getEncoded();
        assertThat(SigningKey.read(secret, PASSPHRASE)
                        .verifies(bundle.get(node + ".pom"), bundle.get(node + ".pom.asc")))
                .isFalse();
        assertThatThrownBy(() -> SigningKey.read(secret, "wrong")).hasMessageContaining("PASSPHRASE");
        assertThatThrownBy(() -> SigningKey.read(other.generatePublicKeyRing().getEncoded(), PASSPHRASE))
                .hasMessageContaining("no secret primary key");
        assertThatThrownBy(
                        () -> SigningKey.read(newKey(60).generateSecretKeyRing().getEncoded(), PASSPHRASE))
                .hasMessageContaining("expired");
    }

    @Test
    void aRevokedUserIdDoesNotCount() throws IOException, PGPException {
        PGPSecretKeyRing ring = newKey(0).generateSecretKeyRing();
        SigningKey owner = SigningKey.read(ring.getEncoded(), PASSPHRASE);
        PGPPublicKey nameless = certify(owner, ring.getPublicKey(), "Throwaway", PGPSignature.CERTIFICATION_REVOCATION);
        byte[] unusable =
                PGPSecretKeyRing.insertOrReplacePublicKey(ring, nameless).getEncoded();
        assertThatThrownBy(() -> SigningKey.read(unusable, PASSPHRASE)).hasMessageContaining("may not sign");
        PGPPublicKey renamed = certify(owner, nameless, "Renamed", PGPSignature.POSITIVE_CERTIFICATION);
        byte[] usable = PGPSecretKeyRing.insertOrReplacePublicKey(ring, renamed).getEncoded();
        assertThat(SigningKey.read(usable, PASSPHRASE).fingerprint()).isEqualTo(owner.fingerprint());
    }

    private static PGPPublicKey certify(SigningKey owner, PGPPublicKey primary, String user, int type)
            throws PGPException {
        PGPSignatureGenerator generator = new PGPSignatureGenerator(
                new BcPGPContentSignerBuilder(primary.getAlgorithm(), HashAlgorithmTags.SHA256), primary);
        generator.init(type, owner.privateKey());
        if (PGPSignature.isCertification(type)) {
            PGPSignatureSubpacketGenerator usage = new PGPSignatureSubpacketGenerator();
            usage.setKeyFlags(false, KeyFlags.CERTIFY_OTHER | KeyFlags.SIGN_DATA);
            generator.setHashedSubpackets(usage.generate());
        }
        return PGPPublicKey.addCertification(primary, user, generator.generateCertification(user, primary));
    }
}
