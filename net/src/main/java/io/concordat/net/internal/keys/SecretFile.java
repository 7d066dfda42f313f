package io.concordat.net.internal.keys;

import io.concordat.platform.internal.PortableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;

/** Files that not every user may read, where the file system has owners. */
public final class SecretFile {
    /** For platforms that mount secrets with mode 0444 or 0644. */
    private static final String ALLOW_READABLE = "CONCORDAT_ALLOW_READABLE_KEYS";

    private SecretFile() {}

    /** Creates a file of mode 0600, synced; refuses to overwrite one. */
    public static void create(Path file, String text) throws IOException {
        Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (FileChannel channel = FileChannel.open(file, options, PortableFiles.mode(file, "rw-------"))) {
            ByteBuffer content = StandardCharsets.UTF_8.encode(text);
            while (content.hasRemaining()) {
                channel.write(content);
            }
            channel.force(true);
        }
    }

    /**
     * Throws {@link IOException} when every user may read or write {@code file}. Its group may: container platforms
     * mount secrets as root's, and give access by the group. Follows links.
     */
    public static void check(Path file) throws IOException {
        Set<PosixFilePermission> mode = PortableFiles.isPosix(file) ? Files.getPosixFilePermissions(file) : Set.of();
        if (mode.contains(PosixFilePermission.OTHERS_WRITE)) {
            throw new IOException(file + " may be written by every user; set its mode to 0600 or 0440");
        }
        if (mode.contains(PosixFilePermission.OTHERS_READ) && !Boolean.parseBoolean(System.getenv(ALLOW_READABLE))) {
            throw new IOException(file + " may be read by every user; set its mode to 0600 or 0440, or set "
                    + ALLOW_READABLE + "=true in a container that has no other users");
        }
    }
}
