package io.concordat.node;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.change.internal.Invitation;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.files.ClusterFile;
import io.concordat.files.ConfigRefused;
import io.concordat.net.internal.keys.Ed25519Key;
import io.concordat.net.internal.text.SavedText;
import io.concordat.node.internal.forming.TokenContents;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Base64;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Lets one machine become one learner, once: see {@link Invitations}. It holds the id of the cluster, the addresses and
 * keys of its members with the certificates of all epochs, the expiry, and a private key. Keep it secret until it is
 * used. Immutable.
 */
public final class JoinToken {
    /** The maximum length of the text, and of what it unpacks to. */
    public static final int MAX_LENGTH = 16 << 20;

    private static final String PREFIX = "concordat1_";

    final TokenContents contents;

    /** The newest epoch of {@code history} enrols {@code key} for joining. */
    JoinToken(ClusterFile first, EpochHistory history, Ed25519Key key) {
        Configuration configuration = history.configuration();
        if (configuration == null) {
            throw new IllegalArgumentException("it has no configuration");
        }
        Invitation invitation = Invitation.of(configuration, key.publicKey())
                .filter(found -> !found.hasJoined()
                        && history.roster().member(found.node()).isPresent())
                .orElseThrow(() -> new IllegalArgumentException("its key invites no member"));
        this.contents = new TokenContents(first, history, key, invitation);
    }

    /** White space is ignored. Throws {@link ConfigRefused}, which never repeats the text. */
    public static JoinToken parse(String text) {
        String word =
                text.length() > MAX_LENGTH ? "" : SavedText.withoutMark(text).replaceAll("[\\s\\h]", "");
        if (!word.startsWith(PREFIX)) {
            throw ConfigRefused.usage(
                    "this is not a join token, or it comes from a later release",
                    "the token that `member add` printed: " + PREFIX + "…");
        }
        try {
            ByteReader in = new ByteReader(unpacked(word.substring(PREFIX.length())));
            ClusterFile first = ClusterFile.parse(in.sized(MAX_LENGTH).toUtf8(), "its cluster.toml");
            Ed25519Key key = Ed25519Key.parsePem(in.sized(MAX_LENGTH).toUtf8(), "its key");
            EpochHistory history = first.history().extend(EpochUpdate.decode(in), new Ed25519Verifier());
            in.end();
            return new JoinToken(first, history, key);
        } catch (IOException | MalformedException | IllegalArgumentException | ConfigRefused e) {
            throw ConfigRefused.usage(
                    "the join token is damaged or incomplete: " + e.getMessage(),
                    "the whole token that `member add` printed");
        }
    }

    /** The format of zlib has a checksum. */
    private static Bytes unpacked(String encoded) throws IOException {
        byte[] packed = Base64.getUrlDecoder().decode(encoded);
        ByteReader outer = new ByteReader(Bytes.wrap(packed));
        try {
            byte[] content = outer.sized(MAX_LENGTH).toArray();
            outer.end();
            try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(content))) {
                return Bytes.wrap(in.readNBytes(MAX_LENGTH));
            }
        } catch (MalformedException e) {
            throw new IOException("it has the wrong length", e);
        }
    }

    /** One word of letters, digits, - and _. */
    public String text() {
        Bytes content = new ByteWriter(8_192)
                .sized(Bytes.utf8(contents.first().write()))
                .sized(Bytes.utf8(contents.key().pem()))
                .raw(contents.history().whole().encode())
                .toBytes();
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new DeflaterOutputStream(packed)) {
            out.write(content.toArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Bytes framed =
                new ByteWriter(8_192).sized(Bytes.wrap(packed.toByteArray())).toBytes();
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(framed.toArray());
    }

    /** The id of the cluster. */
    public Bytes cluster() {
        return contents.first().id();
    }

    /** The learner, with its number and its address. No machine has its key. */
    public ClusterMember member() {
        return contents.history().roster().member(contents.invitation().node()).orElseThrow();
    }

    /** The configuration that has added the learner. */
    public Configuration configuration() {
        return contents.configuration();
    }

    /** By the clocks of the members. */
    public Instant expires() {
        return contents.expires();
    }

    /** Without the secret. */
    @Override
    public String toString() {
        return "a token for node " + contents.invitation().node() + ", until " + expires();
    }
}
