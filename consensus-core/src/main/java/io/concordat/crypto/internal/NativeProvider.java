package io.concordat.crypto.internal;

import io.concordat.platform.internal.NativeCache;
import io.concordat.runtime.internal.OwnedThreads;
import io.concordat.text.internal.Logs;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.security.Signature;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The Amazon Corretto Crypto Provider: the {@link BundledCorretto}, or without one the program's. It is not installed
 * in the JVM. Loading takes as long as hundreds of signatures, so it begins in the background once a program has shown
 * that it needs many.
 */
public final class NativeProvider {
    /** The system property that turns the provider on or off, whatever the class loader is. */
    public static final String PROPERTY = "concordat.native-signatures";

    private static final Logger LOG = Logs.of(NativeProvider.class);
    private static final String CLASS = BundledCorretto.PACKAGE + "AmazonCorrettoCryptoProvider";
    private static final int WORTH_LOADING = 100;
    private static final AtomicInteger USES = new AtomicInteger();

    private static volatile @Nullable Provider loaded;
    private static volatile @Nullable Path writable;

    private NativeProvider() {}

    /** Counts one use. Null until the provider is loaded, and for ever if it cannot be. */
    static @Nullable Provider forUse() {
        Provider known = loaded;
        if (known == null && USES.get() < WORTH_LOADING && USES.incrementAndGet() == WORTH_LOADING) {
            loadInBackground();
        }
        return known;
    }

    /** Names a place for the native library, in case the user has no cache directory. */
    public static void mayUnpackInto(Path directory) {
        writable = directory;
    }

    /** For a program that expects many signatures at once. */
    public static void expectMany() {
        if (USES.getAndSet(WORTH_LOADING) < WORTH_LOADING) {
            loadInBackground();
        }
    }

    private static void loadInBackground() {
        if (wanted()) {
            new OwnedThreads()
                    .create("concordat-load-signatures", NativeProvider::load)
                    .start();
        }
    }

    /** Loads the provider on this thread, and returns whether it is used from now on. */
    public static synchronized boolean load() {
        if (loaded == null && wanted()) {
            try {
                URL bundled = BundledCorretto.forThisPlatform();
                Provider provider = bundled == null
                        ? from(NativeProvider.class.getClassLoader())
                        : NativeCache.load(writable, cache -> from(new BundledCorretto(bundled, cache)));
                loaded = provider;
                LOG.info("signatures use native code: {}", provider.getInfo());
            } catch (IOException | LinkageError | RuntimeException e) {
                LOG.info("signatures use Bouncy Castle, because the native provider does not load: {}", e.toString());
            }
        }
        return loaded != null;
    }

    private static Provider from(@Nullable ClassLoader loader) {
        try {
            Class<?> type = Class.forName(CLASS, true, loader);
            Provider provider = (Provider) type.getField("INSTANCE").get(null);
            if (type.getMethod("getLoadingError").invoke(provider) instanceof Throwable error) {
                // The provider attaches the failure of an external library to a remark of its own.
                Throwable[] attached =
                        Objects.requireNonNullElse(error.getCause(), error).getSuppressed();
                throw new UnsatisfiedLinkError((attached.length == 0 ? error : attached[0]).toString());
            }
            // Waits for the provider's tests of itself.
            Signature unused = Signature.getInstance("Ed25519", provider);
            return provider;
        } catch (ReflectiveOperationException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static boolean wanted() {
        String chosen = System.getProperty(PROPERTY);
        return (chosen == null ? staysLoaded(NativeProvider.class.getClassLoader()) : turnsOn(chosen))
                && (BundledCorretto.forThisPlatform() != null || isPresent());
    }

    static boolean turnsOn(String value) {
        boolean on = value.isEmpty() || value.equalsIgnoreCase("true");
        if (!on && !value.equalsIgnoreCase("false")) {
            LOG.warn("{} is '{}', which counts as false. Set it to true or false.", PROPERTY, value);
        }
        return on;
    }

    /** Asks the loader, because a class in a named module finds only the resources of that module. */
    private static boolean isPresent() {
        ClassLoader loader = NativeProvider.class.getClassLoader();
        return loader != null && loader.getResource(CLASS.replace('.', '/') + ".class") != null;
    }

    /**
     * The provider starts a thread that never ends, which would keep a redeployed application in memory. Only the JVM's
     * own loader, and that of an executable jar of Spring Boot, are known to last as long as the process.
     */
    static boolean staysLoaded(@Nullable ClassLoader loader) {
        return loader == null
                || loader.equals(ClassLoader.getSystemClassLoader())
                || (loader.getClass().getName().startsWith("org.springframework.boot.loader.")
                        && staysLoaded(loader.getParent()));
    }
}
