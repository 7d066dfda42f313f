package io.concordat.storage.internal.files;

import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A name under which RocksDB finds a directory. JNI passes names in modified UTF-8, which is another name if the path
 * has an emoji or the locale is not UTF-8. Linux then offers the directory under the number of an open descriptor.
 */
public record NativePath(String name, @Nullable FileChannel descriptor) implements AutoCloseable {
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

    /** No other part of this process may have {@code directory} open. */
    public static NativePath of(Path directory) throws IOException {
        String utf8 = directory.toUri().getPath();
        if (utf8.chars().allMatch(c -> c < 128)) {
            return new NativePath(directory.toString(), null);
        }
        if (utf8.codePoints().allMatch(c -> c < 0xfffd)) {
            return new NativePath(File.separatorChar == '/' ? utf8 : directory.toString(), null);
        }
        if (Files.isDirectory(DESCRIPTORS)) {
            FileChannel open = FileChannel.open(directory);
            try (Stream<Path> all = Files.list(DESCRIPTORS)) {
                Optional<Path> found =
                        all.filter(link -> leadsTo(link, directory)).findFirst();
                if (found.isPresent()) {
                    return new NativePath(found.get().toString(), open);
                }
            }
            open.close();
        }
        throw new IOException(
                "RocksDB cannot use the characters of this path; reach it through a link with an ASCII name");
    }

    private static boolean leadsTo(Path link, Path directory) {
        try {
            return Files.isSameFile(link, directory);
        } catch (IOException closedMeanwhile) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        if (descriptor != null) {
            descriptor.close();
        }
    }
}
