package io.concordat.storage;

import io.concordat.engine.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.runtime.internal.PartialFile;
import io.concordat.runtime.internal.PartialFile.Access;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Unpacks RocksDB's native library once per version into a cache directory of this user. Left to itself, RocksDB
 * unpacks it into the temporary directory at every start and removes it at exit, so that each killed process leaves
 * 14 MB behind.
 */
public final class NativeLibrary {
    /** loadLibrary(paths) adds "jni" to a name that has it already, so the file must be called so too. */
    private static final String LOOKED_FOR = "rocksdbjni";

    /** A JVM loads one file into one class loader only, so each further loader needs a copy. */
    private static final int MOST_COPIES = 64;

    private static boolean loaded;

    private NativeLibrary() {}

    /**
     * Loads it, once per class loader, from the first cache that works: a user may have no home, and a file system may
     * be read-only or mounted noexec. The last cache is in {@code writable}, if there is one.
     */
    public static synchronized void load(@Nullable Path writable) throws StorageException {
        if (loaded) {
            return;
        }
        List<String> causes = new ArrayList<>();
        for (String cache : caches(writable)) {
            try {
                loadFrom(Path.of(cache).toAbsolutePath());
                loaded = true;
                return;
            } catch (IOException | InvalidPathException | UnsatisfiedLinkError e) {
                causes.add(e.toString());
            }
        }
        throw new StorageException(
                ErrorCode.STORAGE_FAILED,
                "RocksDB's native library cannot be loaded. It needs libstdc++, and XDG_CACHE_HOME on a file system"
                        + " that is writable and not mounted noexec: " + String.join("; ", causes));
    }

    private static void loadFrom(Path cache) throws IOException {
        for (int copy = 0; ; copy++) {
            try {
                RocksDB.loadLibrary(List.of(unpacked(cache, copy).toString()));
                return;
            } catch (UnsatisfiedLinkError e) {
                if (copy == MOST_COPIES || !String.valueOf(e.getMessage()).contains("in another classloader")) {
                    throw e;
                }
            }
        }
    }

    /** The directory in {@code cache} that holds the library, intact. */
    static Path unpacked(Path cache, int copy) throws IOException {
        String name = Environment.getJniLibraryFileName("rocksdb");
        URL resource = RocksDB.class.getClassLoader().getResource(name);
        if (resource == null) {
            throw new IOException("this platform has no " + name);
        }
        Contents expected = Contents.of(resource);
        Path directory = ownCache(cache)
                .resolve(String.format(
                        Locale.ROOT, "rocksdb-%08x-%d%s", expected.crc, expected.size, copy == 0 ? "" : "-" + copy));
        Path library = directory.resolve(Environment.getJniLibraryFileName(LOOKED_FOR));
        if (!Files.exists(library) || !Contents.of(library.toUri().toURL()).equals(expected)) {
            ownDirectory(directory);
            unpack(resource, library);
        }
        return directory;
    }

    private static void unpack(URL resource, Path library) throws IOException {
        try (InputStream in = resource.openStream();
                PartialFile next = PartialFile.ofShared(library)) {
            next.write(in::transferTo, Access.USUAL);
            next.publish();
        }
    }

    private static List<String> caches(@Nullable Path writable) {
        List<String> caches = new ArrayList<>();
        String xdg = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        if (!xdg.isBlank()) {
            caches.add(xdg + "/concordat");
        }
        // It is "?" for a user id without a name.
        File home = new File(System.getProperty("user.home", ""));
        if (home.isAbsolute() && home.isDirectory()) {
            caches.add(home + "/.cache/concordat");
        }
        caches.add(System.getProperty("java.io.tmpdir") + "/concordat-" + System.getProperty("user.name"));
        if (writable != null) {
            caches.add(writable + "/.native");
        }
        return caches;
    }

    /** {@code cache}, or a sibling if it is another user's: a container may get a new user id and keep its volume. */
    private static Path ownCache(Path cache) throws IOException {
        try {
            return ownDirectory(cache);
        } catch (IOException e) {
            Path parent = DurableFiles.parentOf(cache);
            if (!Files.exists(cache, LinkOption.NOFOLLOW_LINKS) || !Files.isWritable(parent)) {
                throw e;
            }
            return ownDirectory(parent.resolve(
                    cache.getFileName() + "-" + ownerOfNewFiles(parent).getName()));
        }
    }

    /** Unlike the property {@code user.name}, this tells user ids without a name apart. */
    private static UserPrincipal ownerOfNewFiles(Path directory) throws IOException {
        Path probe = Files.createTempFile(directory, ".probe", "");
        try {
            return Files.getOwner(probe);
        } finally {
            Files.delete(probe);
        }
    }

    /** Code is loaded from here, so other users must not own the directory or write to it. */
    private static Path ownDirectory(Path directory) throws IOException {
        if (!directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            return Files.createDirectories(directory);
        }
        var mine = PosixFilePermissions.fromString("rwx------");
        if (!Files.isDirectory(DurableFiles.parentOf(directory))) {
            Files.createDirectories(DurableFiles.parentOf(directory));
        }
        if (!Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            try {
                Files.createDirectory(directory, PosixFilePermissions.asFileAttribute(mine));
            } catch (java.nio.file.FileAlreadyExistsException e) {
                // Another process was faster; judged below like any directory found.
            }
        }
        boolean own = ownerOfNewFiles(directory).equals(Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS));
        if (!own || !Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(directory + " belongs to another user");
        }
        Files.setPosixFilePermissions(directory, mine);
        return directory;
    }

    private record Contents(long crc, long size) {
        /** From the jar's own directory when there is one: reading 17 MB only to name them is slow. */
        static Contents of(URL url) throws IOException {
            URLConnection connection = url.openConnection();
            if (connection instanceof JarURLConnection jar && jar.getJarEntry().getCrc() != -1) {
                return new Contents(
                        jar.getJarEntry().getCrc(), jar.getJarEntry().getSize());
            }
            CRC32 crc = new CRC32();
            long size = 0;
            byte[] block = new byte[1 << 16];
            try (InputStream in = connection.getInputStream()) {
                for (int n = in.read(block); n >= 0; n = in.read(block)) {
                    crc.update(block, 0, n);
                    size += n;
                }
            }
            return new Contents(crc.getValue(), size);
        }
    }
}
