package io.concordat.spring.internal;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Reads paths as text: Spring would look for a relative {@link Path} on the class path and in the servlet context. */
final class PropertyPaths {
    private PropertyPaths() {}

    static Path of(String property, String value) {
        String path = value.strip();
        String refusal = property + "=" + path + " is no path: ";
        // A group of one would create a directory named ~ or file:, and start empty.
        if (Stream.of("~", "file:", "classpath:").anyMatch(path::startsWith)) {
            throw new IllegalArgumentException(
                    refusal + "leave out file: and classpath:, and write ${user.home} for ~");
        }
        try {
            return Path.of(path);
        } catch (InvalidPathException e) {
            throw new IllegalArgumentException(
                    refusal + e.getReason() + ". Letters outside ASCII need a locale such as LC_ALL=C.UTF-8", e);
        }
    }
}
