package io.concordat.spring.internal.locks;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * Gives locks the type {@code DistributedLock} under Spring Integration 7, where applications expect it of a registry.
 * A proxy does this, because the starter must also link against version 6.
 */
public final class DistributedLocks {
    private static final String NAME = "org.springframework.integration.support.locks.DistributedLock";
    private static final @Nullable Class<?> TYPE = find(LockRegistry.class.getClassLoader());

    private DistributedLocks() {}

    private static @Nullable Class<?> find(ClassLoader loader) {
        try {
            return Class.forName(NAME, false, loader);
        } catch (ClassNotFoundException e) {
            return null;
        }
    }

    public static Lock adapt(LockWithTtl lock) {
        return TYPE == null ? lock : (Lock) as(TYPE, lock);
    }

    /** {@code type}: an interface with the methods of {@link LockWithTtl}. */
    public static <T> T as(Class<T> type, LockWithTtl lock) {
        InvocationHandler handler = (proxy, method, arguments) -> switch (method.getName()) {
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> System.identityHashCode(proxy);
            case "toString" -> lock.toString();
            default ->
                method.isDefault()
                        ? InvocationHandler.invokeDefault(proxy, method, arguments)
                        : forward(lock, method, arguments);
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static @Nullable Object forward(LockWithTtl lock, Method method, Object @Nullable [] arguments)
            throws Throwable {
        try {
            return LockWithTtl.class
                    .getMethod(method.getName(), method.getParameterTypes())
                    .invoke(lock, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }
}
