package io.concordat.platform.internal;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.function.Function;

/**
 * Finds service providers from any thread. The context class loader alone is not enough: that of the common pool sees
 * nothing of a fat jar, and that of another web application sees another copy of this library.
 */
public final class Providers {
    private Providers() {}

    /**
     * The providers beside {@code caller}, and those that the program adds.
     *
     * @param load calls {@link ServiceLoader#load(Class, ClassLoader)}, which only a module that declares its use of
     *     the service may do
     */
    public static <T> List<T> find(Class<?> caller, Function<ClassLoader, ServiceLoader<T>> load) {
        Map<String, T> found = new LinkedHashMap<>();
        for (ClassLoader loader : new LinkedHashSet<>(List.of(loaderOf(caller), programLoader()))) {
            load.apply(loader).stream()
                    .forEach(provider -> found.computeIfAbsent(provider.type().getName(), name -> provider.get()));
        }
        return List.copyOf(found.values());
    }

    /** The context class loader if it sees this copy of the library, else the loader of the library. */
    public static ClassLoader programLoader() {
        ClassLoader context = Thread.currentThread().getContextClassLoader();
        return context != null && seesThisCopy(context) ? context : loaderOf(Providers.class);
    }

    private static boolean seesThisCopy(ClassLoader loader) {
        try {
            return Class.forName(Providers.class.getName(), false, loader) == Providers.class;
        } catch (ClassNotFoundException | LinkageError e) {
            return false;
        }
    }

    private static ClassLoader loaderOf(Class<?> type) {
        return Objects.requireNonNullElseGet(type.getClassLoader(), ClassLoader::getSystemClassLoader);
    }
}
