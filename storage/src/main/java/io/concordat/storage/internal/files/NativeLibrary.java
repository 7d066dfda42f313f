package io.concordat.storage.internal.files;

import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.platform.internal.NativeCache;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/** Loads RocksDB's native library, which Concordat shares with a program that uses RocksDB itself. */
public final class NativeLibrary {
    /** loadLibrary(paths) adds "jni" to a name that has it already, so the file must be called so too. */
    private static final String LOOKED_FOR = "rocksdbjni";

    /** The Java classes state their version only in the name of their jar. */
    private static final Pattern JAR = Pattern.compile("/rocksdbjni-(\\d+\\.\\d+)\\.[^/]*\\.jar");

    private static boolean fromLibraryPath;

    private NativeLibrary() {}

    /**
     * Loads it from a cache of this user, unless the program has loaded it or has its own build on the library path.
     * The last cache is in {@code writable}, if there is one.
     */
    public static synchronized void load(@Nullable Path writable) throws StorageException {
        if (RocksDB.rocksdbVersion() == null) {
            loadFirst(writable);
        }
        if (fromLibraryPath) {
            requireSameVersion(
                    RocksDB.rocksdbVersion().toString(), String.valueOf(RocksDB.class.getResource("RocksDB.class")));
        }
    }

    /**
     * As {@link #load}, without writing to {@code data}. Where no other place works, as in a container with a read-only
     * root, the node has left its library there.
     */
    public static synchronized void loadForReading(Path data) throws StorageException {
        try {
            load(null);
        } catch (StorageException failure) {
            try {
                Path left = fromLibraryPath ? null : leftByNode(data);
                if (left != null) {
                    RocksDB.loadLibrary(List.of(left.toRealPath().toString()));
                    return;
                }
            } catch (IOException | UnsatisfiedLinkError e) {
                failure.addSuppressed(e);
            }
            throw failure;
        }
    }

    /**
     * A directory of this user that holds exactly this program's library; null if there is none. The data may be a copy
     * from another party, so a checksum is not enough, and RocksDB would also load other libraries from that directory.
     */
    public static @Nullable Path leftByNode(Path data) throws IOException {
        // A recovery moves the old data into a folder of the member, and the library stays with the new data.
        Path ofSuccessor = data.resolve("../..").resolve(String.valueOf(data.getFileName()));
        Path own = leftIn(data);
        return own == null && Files.isDirectory(ofSuccessor) ? leftIn(ofSuccessor) : own;
    }

    private static @Nullable Path leftIn(Path data) throws IOException {
        try (DirectoryStream<Path> caches = Files.newDirectoryStream(data, NativeCache.IN_VOLUME + "*")) {
            for (Path cache : caches) {
                for (Path directory : isOwn(cache) ? Volume.list(cache) : List.<Path>of()) {
                    Path library = directory.resolve(Environment.getJniLibraryFileName(LOOKED_FOR));
                    if (isOwn(directory)
                            && isOwn(library)
                            && Volume.list(directory).size() == 1
                            && isBundled(library)) {
                        return directory;
                    }
                }
            }
        }
        return null;
    }

    /** Linux names the user without a write, even if it has only a number. */
    private static boolean isOwn(Path path) throws IOException {
        return Files.exists(path)
                && !Files.isSymbolicLink(path)
                && Files.getOwner(path).equals(Files.getOwner(Path.of("/proc/self")));
    }

    private static boolean isBundled(Path library) throws IOException {
        try (InputStream in = bundled().openStream()) {
            byte[] expected = in.readAllBytes();
            return Files.size(library) == expected.length && Arrays.equals(expected, Files.readAllBytes(library));
        }
    }

    /** Native methods are linked by their names alone, so a library of another version crashes the JVM. */
    public static void requireSameVersion(String loaded, String placeOfClasses) throws StorageException {
        Matcher jar = JAR.matcher(placeOfClasses);
        if (jar.find() && !loaded.startsWith(jar.group(1) + ".")) {
            throw new StorageException(
                    ErrorCode.STORAGE_FAILED,
                    "the librocksdbjni on java.library.path has version " + loaded + ", but this program needs "
                            + jar.group(1) + ". Take it off that path, which includes LD_LIBRARY_PATH: "
                            + System.getProperty("java.library.path"));
        }
    }

    private static void loadFirst(@Nullable Path writable) throws StorageException {
        try {
            fromLibraryPath = isOnLibraryPath();
            if (fromLibraryPath) {
                RocksDB.loadLibrary();
            } else {
                NativeCache.load(writable, cache -> {
                    Path directory = unpacked(cache);
                    RocksDB.loadLibrary(List.of(directory.toString()));
                    return directory;
                });
            }
        } catch (IOException | UnsatisfiedLinkError e) {
            throw new StorageException(
                    ErrorCode.STORAGE_FAILED,
                    "RocksDB's native library cannot be loaded. It needs libstdc++ (on Windows, the Visual C++"
                            + " runtime), and XDG_CACHE_HOME on a file system that is writable and not mounted noexec: "
                            + e.getMessage(),
                    e);
        }
    }

    /** RocksDB's own loader prefers these two names to the library in its jar. */
    private static boolean isOnLibraryPath() {
        List<String> names =
                List.of(Environment.getSharedLibraryName("rocksdb"), Environment.getJniLibraryName("rocksdb"));
        return Stream.of(System.getProperty("java.library.path", "").split(File.pathSeparator, -1))
                .flatMap(directory -> names.stream().map(name -> new File(directory, System.mapLibraryName(name))))
                .anyMatch(File::isFile);
    }

    /** The directory in {@code cache} that holds the library, intact. */
    public static Path unpacked(NativeCache cache) throws IOException {
        return DurableFiles.parentOf(
                cache.unpacked("rocksdb", bundled(), Environment.getJniLibraryFileName(LOOKED_FOR)));
    }

    private static URL bundled() throws IOException {
        String name = Environment.getJniLibraryFileName("rocksdb");
        URL resource = RocksDB.class.getClassLoader().getResource(name);
        if (resource == null) {
            throw new IOException("this platform has no " + name);
        }
        return resource;
    }
}
