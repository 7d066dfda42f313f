package io.concordat.records;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** A cache by class that keeps neither the user's class loader nor that of this library alive. */
final class PerClass<V> {
    private final Function<Class<?>, V> compute;
    // A ClassValue is stored in its class, and classes of the JDK are never unloaded.
    private final Map<Class<?>, V> ofJdk = new ConcurrentHashMap<>();
    private final ClassValue<V> ofUsers = new ClassValue<>() {
        @Override
        protected V computeValue(Class<?> type) {
            return compute.apply(type);
        }
    };

    PerClass(Function<Class<?>, V> compute) {
        this.compute = compute;
    }

    V get(Class<?> type) {
        return Classes.inJdk(type) ? ofJdk.computeIfAbsent(type, compute) : ofUsers.get(type);
    }
}
