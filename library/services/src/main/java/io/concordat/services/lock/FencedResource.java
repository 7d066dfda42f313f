package io.concordat.services.lock;

import java.util.function.Function;

/**
 * A resource that rejects a process whose lock was lost while it was paused. Such a process cannot notice the loss
 * itself. This class is for resources in this process. For others, store the greatest fence beside the data and compare
 * it in the same transaction. Thread-safe; one use at a time.
 */
public final class FencedResource<T> {
    private final T resource;
    private long newest;

    public FencedResource(T resource) {
        this.resource = resource;
    }

    /** Throws {@link StaleFenceException}, without touching the resource, when a greater fence was seen before. */
    public synchronized <R> R use(long fence, Function<? super T, ? extends R> work) {
        if (fence < newest) {
            throw new StaleFenceException(fence, newest);
        }
        newest = fence;
        return work.apply(resource);
    }

    public synchronized long newest() {
        return newest;
    }

    /** The resource was used with a later fence, so the lock of the caller is lost. */
    public static final class StaleFenceException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final long fence;
        private final long newest;

        StaleFenceException(long fence, long newest) {
            super("fence " + fence + " is stale: the resource was used with " + newest);
            this.fence = fence;
            this.newest = newest;
        }

        public long fence() {
            return fence;
        }

        public long newest() {
            return newest;
        }
    }
}
