package io.concordat.files;

import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.EpochUpdate;
import io.concordat.crypto.Verifier.Ed25519Verifier;
import io.concordat.error.ErrorCode;
import io.concordat.platform.internal.PartialFile;
import io.concordat.platform.internal.PartialFile.Access;
import io.concordat.platform.internal.PartialFile.Content;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The file {@code epochs}: the certificates that lead from {@code cluster.toml}, which stays epoch 0, to a later
 * configuration. It holds no secret and proves itself, so it may be copied from any node or client of the cluster.
 */
public final class EpochsFile {
    public static final String NAME = "epochs";

    private static final int LARGEST = 64 << 20;
    private static final int LONGEST_HEAD = 128;
    private static final Pattern HEAD =
            Pattern.compile("concordat-epochs 1\r?\ncluster ([0-9a-f]{32})\r?\nepoch (\\d{1,18})\r?\n");

    private EpochsFile() {}

    /** Verifies every certificate. Epoch 0 if there is no such file. Throws {@link ConfigRefused}. */
    public static EpochHistory read(Path directory, ClusterFile first) {
        Path file = directory.resolve(NAME);
        try {
            return parse(content(file, LARGEST + 1), file.toString(), first);
        } catch (NoSuchFileException e) {
            return first.history();
        } catch (IOException e) {
            throw ConfigRefused.usage("cannot read " + file + ": " + FileErrors.describe(e), "a readable file");
        }
    }

    /**
     * As {@link #read}, but ignores the file of another cluster. A client has left it there before a restore or a
     * recovery replaced {@code cluster.toml}.
     */
    public static EpochHistory readAsClient(Path directory, ClusterFile first) {
        try {
            return read(directory, first);
        } catch (ConfigRefused e) {
            if (e.code() != ErrorCode.WRONG_CLUSTER) {
                throw e;
            }
            return first.history();
        }
    }

    /** The latest epoch that one of {@code directories} proves. Files that cannot be read or verified are ignored. */
    public static EpochHistory newest(List<Path> directories, ClusterFile first) {
        EpochHistory newest = first.history();
        for (Path directory : directories) {
            newest = later(directory, first, newest);
        }
        return newest;
    }

    private static EpochHistory later(Path directory, ClusterFile first, EpochHistory known) {
        try {
            return isNewer(directory.resolve(NAME), known) ? read(directory, first) : known;
        } catch (IOException | ConfigRefused e) {
            return known;
        }
    }

    /** As {@link #read}, for a file of any name, which must exist. {@code first}: epoch 0 of a backup. */
    public static EpochHistory readFile(Path file, EpochHistory first) {
        try {
            return parse(content(file, LARGEST + 1), file.toString(), first, "the backup");
        } catch (IOException e) {
            throw ConfigRefused.usage("cannot read " + file + ": " + FileErrors.describe(e), "a readable file");
        }
    }

    /** Reads the content of such a file. Throws {@link ConfigRefused}, which names {@code origin}. */
    public static EpochHistory parse(String text, String origin, ClusterFile first) {
        return parse(text, origin, first.history(), ClusterFile.NAME);
    }

    private static EpochHistory parse(String text, String origin, EpochHistory first, String source) {
        Matcher head = HEAD.matcher(text);
        if (text.length() > LARGEST || !head.lookingAt()) {
            throw damaged(origin, "it is not in the format concordat-epochs 1, or larger than 64 MiB");
        }
        if (!head.group(1).equals(first.cluster().toHex())) {
            throw new ConfigRefused(
                    ErrorCode.WRONG_CLUSTER,
                    origin + " belongs to cluster " + head.group(1) + ", and " + source + " to "
                            + first.cluster().toHex(),
                    "two files of one cluster");
        }
        try {
            ByteReader in = new ByteReader(Bytes.wrap(Base64.getMimeDecoder().decode(text.substring(head.end()))));
            EpochUpdate update = EpochUpdate.decode(in);
            in.end();
            EpochHistory history = first.extend(update, new Ed25519Verifier());
            if (history.epoch() != Long.parseLong(head.group(2))) {
                throw damaged(origin, "its certificates end at epoch " + history.epoch());
            }
            return history;
        } catch (MalformedException | IllegalArgumentException e) {
            throw damaged(origin, String.valueOf(e.getMessage()));
        }
    }

    private static ConfigRefused damaged(String origin, String why) {
        return new ConfigRefused(
                ErrorCode.WRONG_CONFIGURATION,
                origin + " is damaged, or does not continue the members in " + ClusterFile.NAME + ": " + why,
                "the members with which the cluster began in " + ClusterFile.NAME + ", and the file " + NAME
                        + " of another node or client");
    }

    /** The content of the file. */
    public static String text(EpochHistory history) {
        return "concordat-epochs 1\ncluster " + history.cluster().toHex() + "\nepoch " + history.epoch() + "\n"
                + Base64.getMimeEncoder(76, new byte[] {'\n'})
                        .encodeToString(history.whole().encode().toArray())
                + "\n";
    }

    /**
     * Replaces the file atomically, unless it has a later epoch. A history without its configuration, such as that of
     * epoch 0, is not written. The content is synced, the directory is not.
     */
    public static synchronized void write(Path directory, EpochHistory history) throws IOException {
        Path file = directory.resolve(NAME);
        if (history.configuration() == null || isNewer(file, history)) {
            return;
        }
        // Several processes may share the directory of a client.
        try (PartialFile next = PartialFile.ofShared(file)) {
            next.write(Content.of(text(history)), Access.USUAL);
            if (!isNewer(file, history)) {
                next.publish();
            }
        }
    }

    private static boolean isNewer(Path file, EpochHistory history) throws IOException {
        try {
            Matcher head = HEAD.matcher(content(file, LONGEST_HEAD));
            return head.lookingAt()
                    && head.group(1).equals(history.cluster().toHex())
                    && Long.parseLong(head.group(2)) > history.epoch();
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private static String content(Path file, int most) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return new String(in.readNBytes(most), StandardCharsets.ISO_8859_1);
        }
    }
}
