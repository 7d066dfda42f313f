package io.concordat.net.internal.keys;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** The shared secret from which a cluster forms. It never leaves the process. Immutable. */
public final class ClusterSecret {
    /** A proof reaches whoever listens at an address and allows guessing, so this is room for 128 bits as hex. */
    private static final int SHORTEST = 32;

    private static final int LONGEST = 4 << 10;
    private static final String HMAC = "HmacSHA256";

    private final SecretKeySpec key;
    private final @Nullable ClusterSecret verbatim;

    /** What a proof is for. One that was made for a question is none for an answer. */
    public enum Direction {
        QUESTION,
        ANSWER
    }

    private ClusterSecret(String secret, @Nullable ClusterSecret verbatim) {
        this.key = new SecretKeySpec(secret.getBytes(StandardCharsets.ISO_8859_1), HMAC);
        this.verbatim = verbatim;
    }

    /**
     * White space around the secret does not count, and neither do the encoding and the line ends of a text. Refuses a
     * short one, and a file that every user may read.
     */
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
        ClusterSecret verbatim = new ClusterSecret(text, null);
        String plain = plain(content);
        return plain.equals(text) || plain.length() < SHORTEST ? verbatim : new ClusterSecret(plain, verbatim);
    }

    /** The bytes of the text in UTF-8 with line feeds, one in each character; empty for a file that is no text. */
    private static String plain(byte[] content) {
        Charset charset = charset(content);
        String text = new String(content, charset).replace("\ufeff", "");
        // Random bytes may begin like UTF-16.
        int highest = charset.equals(StandardCharsets.UTF_8) ? 0xfffc : 0x7ff;
        byte[] utf8 = text.lines()
                .map(String::stripTrailing)
                .collect(Collectors.joining("\n"))
                .getBytes(StandardCharsets.UTF_8);
        return text.chars().anyMatch(c -> c > highest) ? "" : new String(utf8, StandardCharsets.ISO_8859_1).strip();
    }

    /** Keys derive from the result, so this rule must never change, however other files are read. */
    private static Charset charset(byte[] content) {
        int first = content[0] & 0xff;
        int second = content[1] & 0xff;
        if ((first == 0xff && second == 0xfe) || (first != 0 && second == 0)) {
            return StandardCharsets.UTF_16LE;
        }
        boolean bigEndian = (first == 0xfe && second == 0xff) || (first == 0 && second != 0);
        return bigEndian ? StandardCharsets.UTF_16BE : StandardCharsets.UTF_8;
    }

    /**
     * The secret as release 0.3 has read the same file, byte for byte; empty if that is this one. A cluster that was
     * formed with it keeps it.
     */
    public Optional<ClusterSecret> verbatim() {
        return Optional.ofNullable(verbatim);
    }

    /** The one reading of the file that a cluster with these {@code clientKeys} has. */
    public ClusterSecret of(Bytes cluster, Collection<Bytes> clientKeys) {
        return verbatim != null
                        && clientKeys.contains(verbatim.administrator(cluster).publicKey())
                ? verbatim
                : new ClusterSecret(new String(key.getEncoded(), StandardCharsets.ISO_8859_1), null);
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
