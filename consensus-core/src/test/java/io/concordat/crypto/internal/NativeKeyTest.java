package io.concordat.crypto.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.crypto.Signer.Ed25519Signer;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import java.math.BigInteger;
import java.security.MessageDigest;
import java.security.Security;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.bouncycastle.math.ec.rfc8032.Ed25519;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Members with and without the native provider must make and accept the same signatures. */
@EnabledOnOs(value = OS.LINUX, architectures = "amd64")
class NativeKeyTest {
    private static final BigInteger ORDER =
            BigInteger.TWO.pow(252).add(new BigInteger("27742317777372353535851937790883648493"));
    /** The eight points of small order, then other encodings of some of them. */
    private static final List<String> UNUSUAL_POINTS = List.of(
            "01" + "00".repeat(31),
            "ec" + "ff".repeat(30) + "7f",
            "00".repeat(32),
            "00".repeat(31) + "80",
            "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a",
            "c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac03fa",
            "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc05",
            "26e8958fc2b227b045c3f489f2ef98f0d5dfac05d3c63339b13802886d53fc85",
            "01" + "00".repeat(30) + "80",
            "ec" + "ff".repeat(31),
            "ee" + "ff".repeat(30) + "7f",
            "ed" + "ff".repeat(30) + "7f");

    private final Random random = new Random(1);
    private final Bytes seed = random(32);
    private final Bytes key = new Ed25519Signer(seed).publicKey();
    private final NativeKey signing = NativeKey.ofSeed(seed);
    private final NativeKey checking = NativeKey.ofPublicKey(key);

    @BeforeAll
    static void load() {
        assertThat(NativeProvider.load()).isTrue();
    }

    @Test
    void theProviderIsNotInstalledInTheJvm() {
        assertThat(Security.getProvider("AmazonCorrettoCryptoProvider")).isNull();
    }

    @Test
    void signaturesEqualThoseOfBouncyCastleAndAChangedOneIsNotConfirmed() {
        for (int length = 0; length < 100; length++) {
            Bytes message = random(length + 3).slice(3, length);
            byte[] expected = new byte[64];
            Ed25519.sign(seed.toArray(), 0, message.toArray(), 0, message.length(), expected, 0);

            assertThat(signing.sign(message)).isEqualTo(expected);
            assertThat(checking.confirms(message, Bytes.copyOf(expected))).isTrue();
            expected[random.nextInt(64)] ^= (byte) (1 << random.nextInt(8));
            assertThat(checking.confirms(message, Bytes.wrap(expected))).isFalse();
        }
    }

    @Test
    void aLongMessageIsLeftToBouncyCastle() {
        Bytes message = random(2 << 20);
        assertThat(signing.sign(message)).isNull();
        assertThat(new Ed25519Verifier().verify(key, message, new Ed25519Signer(seed).sign(message)))
                .isTrue();
    }

    @Test
    void aSignatureOnWhichTheLibrariesDifferGetsTheVerdictOfBouncyCastle() throws Exception {
        int differing = 0;
        for (String point : UNUSUAL_POINTS) {
            Bytes message = random(40);
            Bytes signature = signedWithNonceZero(Bytes.wrap(HexFormat.of().parseHex(point)), message);
            boolean expected = Ed25519.verify(signature.toArray(), 0, key.toArray(), 0, message.toArray(), 0, 40);

            assertThat(new Ed25519Verifier().verify(key, message, signature))
                    .as(point)
                    .isEqualTo(expected);
            differing += checking.confirms(message, signature) == expected ? 0 : 1;
        }
        assertThat(differing).isPositive();
    }

    /** The owner of a key can make this signature. It holds if the check ignores points of small order. */
    private Bytes signedWithNonceZero(Bytes point, Bytes message) throws Exception {
        MessageDigest sha = MessageDigest.getInstance("SHA-512");
        byte[] secret = Arrays.copyOf(sha.digest(seed.toArray()), 32);
        secret[0] &= (byte) 0xf8;
        secret[31] = (byte) ((secret[31] & 0x7f) | 0x40);
        byte[] challenge = sha.digest(Bytes.concat(point, key, message).toArray());
        BigInteger s = new BigInteger(1, reversed(challenge))
                .multiply(new BigInteger(1, reversed(secret)))
                .mod(ORDER);
        return Bytes.concat(point, Bytes.wrap(Arrays.copyOf(reversed(s.toByteArray()), 32)));
    }

    private static byte[] reversed(byte[] bytes) {
        byte[] reversed = new byte[bytes.length];
        for (int i = 0; i < bytes.length; i++) {
            reversed[i] = bytes[bytes.length - 1 - i];
        }
        return reversed;
    }

    private Bytes random(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }
}
