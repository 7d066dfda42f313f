package io.concordat.services.lock.client;

import java.util.function.Function;

/**
 * The name in the first release.
 *
 * @deprecated use {@code io.concordat.services.lock.FencedResource}
 */
@Deprecated
public final class FencedResource<T> {
    private final io.concordat.services.lock.FencedResource<T> current;

    public FencedResource(T resource) {
        current = new io.concordat.services.lock.FencedResource<>(resource);
    }

    public <R> R use(long fence, Function<? super T, ? extends R> work) {
        return current.use(fence, work);
    }

    public long newest() {
        return current.newest();
    }
}
