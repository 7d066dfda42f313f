package io.concordat.crypto.internal;

import io.concordat.platform.internal.NativeCache;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.security.SecureClassLoader;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * Loads the copy of the Corretto provider that {@code concordat-node} has as a resource. The program sees none of its
 * classes, and may have a copy of its own, of any version or build.
 */
final class BundledCorretto extends SecureClassLoader {
    static final String PACKAGE = "com.amazon.corretto.crypto.provider.";

    private static final String LIBRARY = "libamazonCorrettoCryptoProvider.so";

    private final CodeSource source;
    private final Path library;

    /** Stays open, because the file may be removed before the last class is loaded. */
    private final ZipFile jar;

    BundledCorretto(URL resource, NativeCache cache) throws IOException {
        super("concordat-corretto", getPlatformClassLoader());
        Path file = cache.unpacked("corretto", resource, "provider.jar");
        URI inside = URI.create("jar:" + file.toUri() + "!/" + PACKAGE.replace('.', '/') + LIBRARY);
        this.source = new CodeSource(file.toUri().toURL(), (CodeSigner[]) null);
        this.library = cache.unpacked("corretto", inside.toURL(), LIBRARY);
        this.jar = new ZipFile(file.toFile());
    }

    /** The provider's jar; null without {@code concordat-node}, and on other platforms. */
    static @Nullable URL forThisPlatform() {
        String platform = System.getProperty("os.name") + "-" + System.getProperty("os.arch");
        ClassLoader loader = BundledCorretto.class.getClassLoader();
        return loader == null ? null : loader.getResource("META-INF/concordat/corretto-" + platform + ".jar");
    }

    /** Even the platform's loader would find the program's copy, if that is on the module path. */
    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        Class<?> known = findLoadedClass(name);
        if (known != null) {
            return known;
        }
        try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                return super.loadClass(name, resolve);
            }
            byte[] code = name.equals(PACKAGE + "Loader") ? configured(in.readAllBytes()) : in.readAllBytes();
            return defineClass(name, code, 0, code.length, source);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    @Override
    public @Nullable InputStream getResourceAsStream(String name) {
        ZipEntry entry = jar.getEntry(name);
        try {
            return entry == null ? null : jar.getInputStream(entry);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    protected String findLibrary(String name) {
        return library.toString();
    }

    /**
     * The provider takes its options only from system properties, which would also reach the program's copy. So this
     * copy gets another prefix for them, and another default for {@code useExternalLib}. It then asks {@link
     * #findLibrary}, and does not unpack its library into the temporary directory.
     */
    private static byte[] configured(byte[] loader) {
        String code = new String(loader, StandardCharsets.ISO_8859_1);
        code = withConstant(code, PACKAGE, "concordat.corretto.");
        return withConstant(code, "false", "true").getBytes(StandardCharsets.ISO_8859_1);
    }

    private static String withConstant(String code, String old, String next) {
        int at = code.indexOf(constant(old));
        if (at < 0 || at != code.lastIndexOf(constant(old))) {
            throw new LinkageError("the provider's Loader must have the constant " + old + " exactly once");
        }
        return code.replace(constant(old), constant(next));
    }

    /** Short ASCII text in the constant pool: tag, length u16, bytes (JVM specification, 4.4.7). */
    private static String constant(String text) {
        return "\1\0" + (char) text.length() + text;
    }
}
