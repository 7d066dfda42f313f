package io.concordat.cli.internal;

import io.concordat.bytes.Bytes;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * The arguments of this process as they were typed. The JVM decodes them by the locale and replaces what does not fit,
 * so that two names may become one. Linux keeps the bytes. On other systems a damaged argument can only be refused.
 */
public final class Arguments {
    /** In which the JVM exchanges arguments and file names with the system. */
    public static final Charset NATIVE = nativeCharset();

    private static final char REPLACED = 0xfffd;

    private static final String WORKING_DIRECTORY = "/proc/self/cwd";
    private static final boolean DIRECTORY_NAME_LOST = !isText(System.getProperty("user.dir", ""));

    private static volatile List<Argument> given = List.of();

    private record Argument(String text, Bytes bytes) {}

    private Arguments() {}

    /** Decodes the arguments of {@code main} again, and keeps their bytes. */
    public static String[] ofThisProcess(String[] args) {
        if (DIRECTORY_NAME_LOST) {
            // Classes of the JDK fail to initialize if this property is not a path.
            System.setProperty("user.dir", WORKING_DIRECTORY);
        }
        if (isAscii(String.join("", args))) {
            return args;
        }
        List<Bytes> all = read(Path.of("/proc/self/cmdline"));
        List<Argument> found = new ArrayList<>();
        for (int i = 0; i < args.length; i++) {
            int at = all.size() - args.length + i;
            if (at < 0 || !new String(all.get(at).toArray(), NATIVE).equals(args[i])) {
                return args;
            }
            found.add(new Argument(decode(all.get(at), NATIVE), all.get(at)));
        }
        given = found;
        return found.stream().map(Argument::text).toArray(String[]::new);
    }

    /** Text in a character set of single bytes is almost never valid UTF-8 by chance; text in others may be. */
    static String decode(Bytes bytes, Charset locale) {
        String local = new String(bytes.toArray(), locale);
        String utf8 = new String(bytes.toArray(), StandardCharsets.UTF_8);
        return isText(utf8) && (!isText(local) || locale.newEncoder().maxBytesPerChar() == 1) ? utf8 : local;
    }

    /** Whether nothing was lost when {@code argument} was decoded. */
    public static boolean isText(String argument) {
        return argument.indexOf(REPLACED) < 0;
    }

    /** The bytes of {@code words}, which are arguments in their order; empty if the bytes of one are lost. */
    public static Optional<List<Bytes>> bytes(List<String> words) {
        List<Argument> all = given;
        Bytes[] bytes = new Bytes[words.size()];
        int at = all.size() - 1;
        for (int i = words.size() - 1; i >= 0; i--, at--) {
            while (at >= 0 && !all.get(at).text().equals(words.get(i))) {
                at--;
            }
            if (at < 0 && !isText(words.get(i))) {
                return Optional.empty();
            }
            bytes[i] = at < 0 ? Bytes.utf8(words.get(i)) : all.get(at).bytes();
        }
        return Optional.of(List.of(bytes));
    }

    /** The file that an argument names, also if the locale lacks letters of it or of the working directory. */
    public static Path path(String text) {
        if (!isText(text)) {
            throw new InvalidPathException(text, "the name is not UTF-8");
        }
        boolean typedAsUtf8 = given.stream()
                .anyMatch(one -> one.text().endsWith(text) && one.bytes().equals(Bytes.utf8(one.text())));
        boolean direct = isAscii(text)
                || NATIVE.equals(StandardCharsets.UTF_8)
                || (!typedAsUtf8 && NATIVE.newEncoder().canEncode(text));
        Path path = direct ? Path.of(text) : utf8Path(text);
        if (path.isAbsolute() || !DIRECTORY_NAME_LOST) {
            return path;
        }
        try {
            return Path.of(WORKING_DIRECTORY).toRealPath().resolve(path);
        } catch (IOException e) {
            throw new InvalidPathException(text, "the locale cannot express the name of the working directory");
        }
    }

    /** The escapes of a URI become the bytes of the path, without the locale. */
    private static Path utf8Path(String text) {
        Path path = Path.of(text.startsWith("/") ? "/" : "");
        for (String name : text.split("/", -1)) {
            if (!name.isEmpty()) {
                String escaped = HexFormat.of().withPrefix("%").formatHex(name.getBytes(StandardCharsets.UTF_8));
                path = path.resolve(Path.of(URI.create("file:///" + escaped)).getName(0));
            }
        }
        return path;
    }

    /** A variable of the environment, decoded like an argument; empty if it is not set. */
    public static String variable(String name) {
        String value = System.getenv().getOrDefault(name, "");
        if (!isText(value)) {
            for (Bytes entry : read(Path.of("/proc/self/environ"))) {
                String text = decode(entry, NATIVE);
                if (text.startsWith(name + "=")) {
                    return text.substring(name.length() + 1);
                }
            }
        }
        return value;
    }

    /** The entries of a file of Linux that ends each with a zero byte; none if the file cannot be read. */
    public static List<Bytes> read(Path file) {
        try {
            return split(Files.readAllBytes(file));
        } catch (IOException e) {
            return List.of();
        }
    }

    /** The entries of {@code block}, each of which ends with a zero byte. */
    public static List<Bytes> split(byte[] block) {
        List<Bytes> entries = new ArrayList<>();
        int from = 0;
        for (int i = 0; i < block.length; i++) {
            if (block[i] == 0) {
                entries.add(Bytes.wrap(block, from, i - from));
                from = i + 1;
            }
        }
        return entries;
    }

    private static boolean isAscii(String text) {
        return StandardCharsets.US_ASCII.newEncoder().canEncode(text);
    }

    private static Charset nativeCharset() {
        String name = System.getProperty("sun.jnu.encoding", "UTF-8");
        return Charset.isSupported(name) ? Charset.forName(name) : StandardCharsets.UTF_8;
    }
}
