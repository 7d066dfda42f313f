package io.concordat.platform.internal;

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
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Unpacks native code once per version into a directory of this user. Left to themselves, libraries unpack it into the
 * temporary directory at every start and remove it at exit, so that each killed process leaves a copy behind.
 */
public final class NativeCache {
    /** The name of the cache in a data directory. */
    public static final String IN_VOLUME = ".native";

    /** A JVM loads one file into one class loader only, so each further loader needs a copy. */
    private static final int MOST_COPIES = 64;

    private final Path cache;
    private final int copy;

    /** Unpacks and loads one library. Its files may be removed as soon as it returns. */
    @FunctionalInterface
    public interface Loading<T> {
        T from(NativeCache cache) throws IOException;
    }

    public NativeCache(Path cache, int copy) {
        this.cache = cache.toAbsolutePath();
        this.copy = copy;
    }

    /**
     * Loads from the first place that works: a user may have no home, and a file system may be read-only or mounted
     * noexec. The last cache is in {@code writable}, if there is one. The exception has the cause for each place.
     */
    public static <T> T load(@Nullable Path writable, Loading<T> loading) throws IOException {
        List<String> causes = new ArrayList<>();
        for (String cache : caches(writable)) {
            try {
                return loadFrom(Path.of(cache), loading);
            } catch (IOException | InvalidPathException | UnsatisfiedLinkError e) {
                causes.add(e.toString());
            }
        }
        try {
            return loadWithoutCache(loading);
        } catch (IOException | InvalidPathException | UnsatisfiedLinkError e) {
            causes.add(e.toString());
            throw new IOException(String.join("; ", causes), e);
        }
    }

    private static <T> T loadFrom(Path cache, Loading<T> loading) throws IOException {
        for (int copy = 0; ; copy++) {
            try {
                return loading.from(new NativeCache(cache, copy));
            } catch (UnsatisfiedLinkError e) {
                if (copy == MOST_COPIES || !String.valueOf(e.getMessage()).contains("in another classloader")) {
                    throw e;
                }
            }
        }
    }

    /** A loaded library no longer needs its file. Only Windows refuses to remove it. */
    private static <T> T loadWithoutCache(Loading<T> loading) throws IOException {
        Path temporary = Files.createTempDirectory(Path.of(System.getProperty("java.io.tmpdir")), "concordat-");
        try {
            return loadFrom(temporary, loading);
        } finally {
            try (Stream<Path> files = Files.walk(temporary)) {
                files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
            }
        }
    }

    /** An intact copy of {@code resource}, as {@code fileName} in a directory for this version of {@code library}. */
    public Path unpacked(String library, URL resource, String fileName) throws IOException {
        Contents expected = Contents.of(resource);
        Path directory = ownCache(cache)
                .resolve(String.format(
                        Locale.ROOT,
                        "%s-%08x-%d%s",
                        library,
                        expected.crc,
                        expected.size,
                        copy == 0 ? "" : "-" + copy));
        Path file = directory.resolve(fileName);
        if (!expected.areIn(file)) {
            ownDirectory(directory);
            try {
                unpack(resource, file);
            } catch (IOException e) {
                // Another process may have been faster, and Windows does not replace a library that is loaded.
                if (!expected.areIn(file)) {
                    throw e;
                }
            }
        }
        return file;
    }

    private static void unpack(URL resource, Path library) throws IOException {
        try (InputStream in = resource.openStream();
                PartialFile next = PartialFile.ofShared(library)) {
            next.write(in::transferTo, PartialFile.Access.USUAL);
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
        if (writable != null && Files.isDirectory(writable)) {
            caches.add(writable + "/" + IN_VOLUME);
        }
        return caches;
    }

    /** {@code cache}, or a sibling if it is another user's: a container may get a new user id and keep its volume. */
    private static Path ownCache(Path cache) throws IOException {
        try {
            return ownDirectory(cache);
        } catch (IOException e) {
            Path parent = Objects.requireNonNull(cache.getParent());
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
        if (!PortableFiles.isPosix(directory)) {
            return Files.createDirectories(directory);
        }
        var mine = PosixFilePermissions.fromString("rwx------");
        if (!Files.isDirectory(Objects.requireNonNull(directory.getParent()))) {
            Files.createDirectories(Objects.requireNonNull(directory.getParent()));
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
        boolean areIn(Path file) throws IOException {
            return Files.exists(file) && equals(of(file.toUri().toURL()));
        }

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
