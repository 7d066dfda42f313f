package io.concordat.net;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The shared secret from which a cluster forms. It never leaves the process. Immutable. */
public final class ClusterSecret {
    /** A proof reaches whoever listens at an address and allows guessing, so this is room for 128 bits as hex. */
    private static final int SHORTEST = 32;

    private static final int LONGEST = 4 << 10;
    private static final String HMAC = "HmacSHA256";

    private final SecretKeySpec key;

    /** What a proof is for. One that was made for a question is none for an answer. */
    public enum Direction {
        QUESTION,
        ANSWER
    }

    private ClusterSecret(byte[] secret) {
        this.key = new SecretKeySpec(secret, HMAC);
    }

    /** White space around the secret does not count. Refuses a short one, and a file that every user may read. */
    public static ClusterSecret read(Path file) throws IOException {
        byte[] content;
        try (InputStream in = Files.newInputStream(file)) {
            content = in.readNBytes(LONGEST + 1);
        }
        String text = new String(content, StandardCharsets.ISO_8859_1).strip();
        if (content.length > LONGEST) {
            throw new IOException(file + " is too large for a secret: it has more than " + LONGEST + " bytes");
        }
        if (text.length() < SHORTEST) {
            throw new IOException("the secret in " + file + " is too short: " + text.length() + " bytes, not "
                    + SHORTEST + " or more");
        }
        SecretFile.check(file);
        return new ClusterSecret(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** The administrator's key that the secret stands for. Two clusters with one secret have different keys. */
    public Ed25519Key administrator(Bytes cluster) {
        return Ed25519Key.ofSeed(mac(purpose("administrator").sized(cluster)));
    }

    /** Covers the keys of both ends of a TLS connection, so that a third party cannot pass it on. */
    public Bytes proof(Direction direction, Bytes sender, Bytes receiver, Bytes message) {
        return mac(purpose(direction == Direction.QUESTION ? "question" : "answer")
                .sized(sender)
                .sized(receiver)
                .sized(message));
    }

    public static boolean same(Bytes proof, Bytes expected) {
        return MessageDigest.isEqual(expected.toArray(), proof.toArray());
    }

    private static ByteWriter purpose(String name) {
        return new ByteWriter(256).raw(Bytes.utf8("concordat/secret/1/" + name + "\n"));
    }

    private Bytes mac(ByteWriter content) {
        try {
            Mac mac = Mac.getInstance(HMAC);
            mac.init(key);
            return Bytes.wrap(mac.doFinal(content.toBytes().toArray()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(HMAC + " is not available: " + e.getMessage(), e);
        }
    }
}
