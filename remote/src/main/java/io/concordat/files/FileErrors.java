package io.concordat.files;

import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Objects;

/** Describes failed file operations. The message of the JDK is often the path alone. */
public final class FileErrors {
    private FileErrors() {}

    /** The file, if it is known, and the cause. */
    public static String describe(Throwable thrown) {
        Throwable e = thrown instanceof UncheckedIOException && thrown.getCause() != null ? thrown.getCause() : thrown;
        String message = Objects.requireNonNullElse(e.getMessage(), e.toString());
        if (e instanceof AccessDeniedException) {
            return message + ": permission denied";
        } else if (e instanceof NoSuchFileException) {
            return message + ": no such file or directory";
        } else if (e instanceof FileAlreadyExistsException) {
            return message + ": a file or link of this name exists";
        } else if (e instanceof NotDirectoryException) {
            return message + ": not a directory";
        }
        return message;
    }
}
