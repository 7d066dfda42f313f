package io.concordat.files;

import io.concordat.error.internal.Causes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;

/** Describes failed file operations. The message of the JDK is often the path alone. */
public final class FileErrors {
    private FileErrors() {}

    /** The file, if it is known, and the cause. */
    public static String describe(Throwable thrown) {
        Throwable e = thrown instanceof UncheckedIOException && thrown.getCause() != null ? thrown.getCause() : thrown;
        String implied = implied(e);
        return Causes.plain(e) + (implied.isEmpty() ? "" : ": " + implied);
    }

    /** After a denied access: who owns the file or its directory, and who asks. Otherwise empty. */
    public static String ownership(Throwable thrown) {
        for (Throwable e = thrown; e != null; e = e.getCause()) {
            if (e instanceof AccessDeniedException denied && denied.getFile() != null) {
                return ownership(Path.of(denied.getFile()).toAbsolutePath());
            }
        }
        return "";
    }

    private static String ownership(Path file) {
        try {
            Path parent = file.getParent();
            if (parent != null && !Files.exists(file)) {
                return ownership(parent);
            }
            // In a container the user often has no name.
            Path process = Path.of("/proc/self");
            String user = Files.exists(process) ? Files.getOwner(process).getName() : System.getProperty("user.name");
            return " (" + file + " belongs to user " + Files.getOwner(file).getName()
                    + ", and this process runs as user " + user + ")";
        } catch (IOException | UnsupportedOperationException e) {
            return "";
        }
    }

    /**
     * Throws {@link ConfigRefused} if this user may not look at {@code path}. {@link Files#exists} and its relatives
     * would report such a path as missing.
     */
    public static void requireAccess(Path path) {
        try {
            // The dot needs the permission to enter the directory itself.
            Files.readAttributes(path.resolve("."), BasicFileAttributes.class);
        } catch (AccessDeniedException e) {
            throw ConfigRefused.usage(
                    path + ": permission denied" + ownership(path.toAbsolutePath()),
                    "the same command as that owner, or with sudo");
        } catch (IOException other) {
            // The caller knows what should be there.
        }
    }

    /** The cause alone. */
    public static String reason(IOException e) {
        if (!implied(e).isEmpty()) {
            return implied(e);
        }
        return e instanceof FileSystemException named && named.getReason() != null
                ? named.getReason()
                : Causes.plain(e);
    }

    /** The same failure for the path that the user has named, in place of a temporary file or the target of a link. */
    static FileSystemException about(Path named, FileSystemException e) {
        return e instanceof AccessDeniedException
                ? new AccessDeniedException(named.toString())
                : new FileSystemException(named.toString(), null, reason(e));
    }

    /** The cause that only the class of {@code e} tells; empty for other classes. */
    private static String implied(Throwable e) {
        if (e instanceof AccessDeniedException) {
            return "permission denied";
        } else if (e instanceof NoSuchFileException) {
            return "no such file or directory";
        } else if (e instanceof FileAlreadyExistsException) {
            return "a file or link of this name exists";
        } else if (e instanceof DirectoryNotEmptyException) {
            return "the directory is not empty";
        }
        return e instanceof NotDirectoryException ? "not a directory" : "";
    }
}
