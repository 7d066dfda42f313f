package io.concordat.files;

import io.concordat.platform.internal.PortableFiles;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.util.List;
import java.util.regex.Pattern;

/**
 * What a path leads to when its symbolic links are followed, even if that does not exist yet.
 *
 * @param path the end of the links; a descriptor counts as the end, whichever file is open there
 * @param descriptor the file descriptor of this process, as in {@code /dev/stdout} or {@code /dev/fd/63}; -1 for none
 */
public record PathTarget(Path path, Kind kind, int descriptor) {
    public static final String STANDARD_INPUT = "/dev/stdin";
    public static final String STANDARD_OUTPUT = "/dev/stdout";

    /** By their descriptors. These names mean the same on a system that lacks such files. */
    private static final List<String> STANDARD = List.of(STANDARD_INPUT, STANDARD_OUTPUT, "/dev/stderr");

    private static final Pattern DESCRIPTORS = Pattern.compile("/dev/fd|/proc/\\d+(/task/\\d+)?/fd");
    private static final Pattern TERMINALS = Pattern.compile("/dev/(pts/.*|tty.*|console)");
    private static final int MOST_LINKS = 40;

    /** What is there. */
    public enum Kind {
        NOTHING,
        FILE,
        DIRECTORY,
        /** A descriptor, pipe or device. It is used as it is, once, and never replaced. */
        STREAM
    }

    public static PathTarget of(Path named) throws IOException {
        Path at = named;
        for (int links = 0; links <= MOST_LINKS; links++) {
            int descriptor = descriptor(at);
            if (descriptor >= 0) {
                return new PathTarget(at, Files.isDirectory(at) ? Kind.DIRECTORY : Kind.STREAM, descriptor);
            }
            if (!Files.isSymbolicLink(at)) {
                return new PathTarget(at, kind(at), -1);
            }
            at = at.resolveSibling(Files.readSymbolicLink(at));
        }
        throw new FileSystemException(named.toString(), null, "too many levels of symbolic links");
    }

    private static int descriptor(Path path) throws IOException {
        int standard = STANDARD.indexOf(path.toString().replace('\\', '/'));
        String name = String.valueOf(path.getFileName());
        if (standard >= 0 || !name.matches("\\d{1,9}") || !Files.isDirectory(directoryOf(path))) {
            return standard;
        }
        String directory = directoryOf(path).toRealPath().toString();
        boolean own = directory.startsWith("/dev/")
                || directory.startsWith("/proc/" + ProcessHandle.current().pid() + "/");
        return own && DESCRIPTORS.matcher(directory).matches() ? Integer.parseInt(name) : -1;
    }

    private static Kind kind(Path path) throws IOException {
        try {
            BasicFileAttributes found = Files.readAttributes(path, BasicFileAttributes.class);
            return found.isDirectory() ? Kind.DIRECTORY : found.isRegularFile() ? Kind.FILE : Kind.STREAM;
        } catch (NoSuchFileException e) {
            return Kind.NOTHING;
        }
    }

    static Path directoryOf(Path file) {
        Path parent = file.toAbsolutePath().getParent();
        return parent == null ? file : parent;
    }

    boolean isTerminal() {
        try {
            return kind == Kind.STREAM
                    && TERMINALS.matcher(path.toRealPath().toString()).matches();
        } catch (IOException aPipe) {
            return false;
        }
    }

    /**
     * A descriptor that the caller has not passed may belong to a file that the JVM reads, such as a jar. Linux would
     * open that file again for writing. It shows how a descriptor is open in the mode of its link.
     */
    boolean isReadOnlyDescriptor() throws IOException {
        return descriptor > 2
                && Files.isSymbolicLink(path)
                && !Files.getPosixFilePermissions(path, LinkOption.NOFOLLOW_LINKS)
                        .contains(PosixFilePermission.OWNER_WRITE);
    }

    /** Syncs the directory that holds the target, so that a power cut does not undo its creation. */
    void syncName() throws IOException {
        Path directory = directoryOf(path());
        // A user who may only write to a directory cannot open it.
        if (Files.isReadable(directory)) {
            PortableFiles.sync(directory);
        }
    }
}
