package io.concordat.cli.internal;

import io.concordat.files.FileErrors;
import io.concordat.files.OutputDirectory;
import io.concordat.files.PathTarget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Turns arguments into paths. A {@link Path} forgets what was typed, so this is where -, "" and a last slash count. */
public final class PathArguments {
    private static final String STANDARD = "-";

    private PathArguments() {}

    /** What is read; - is standard input. */
    public static final class Source implements ITypeConverter<Path> {
        @Override
        public Path convert(String text) {
            return text.equals(STANDARD) ? Path.of(PathTarget.STANDARD_INPUT) : typed(text);
        }
    }

    /** A file that is written; - is standard output. */
    public static final class Destination implements ITypeConverter<Path> {
        @Override
        public Path convert(String text) {
            if (text.endsWith("/")) {
                throw new TypeConversionException("'" + text + "' names a directory, and a file is needed");
            }
            return text.equals(STANDARD) ? Path.of(PathTarget.STANDARD_OUTPUT) : typed(text);
        }
    }

    /** Any other path, mostly a directory. If it is a link that leads nowhere yet, commands create its target. */
    public static Path place(String text) {
        if (text.equals(STANDARD)) {
            throw new TypeConversionException("'-' stands for stdin or stdout, which cannot be used here;"
                    + " a path of that name is written ./-");
        }
        try {
            return OutputDirectory.location(typed(text));
        } catch (IOException e) {
            throw new TypeConversionException("'" + text + "': " + FileErrors.reason(e));
        }
    }

    private static Path typed(String text) {
        if (text.isEmpty()) {
            throw new TypeConversionException("the path is empty");
        }
        Path path = Arguments.path(text);
        if (text.endsWith("/") && Files.exists(path) && !Files.isDirectory(path)) {
            throw new TypeConversionException("'" + text + "' is not a directory");
        }
        return path;
    }
}
