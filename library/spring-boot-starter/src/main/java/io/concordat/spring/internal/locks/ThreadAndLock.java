package io.concordat.spring.internal.locks;

/** The key under which an adapter remembers that a thread holds a lock. */
public record ThreadAndLock(Thread thread, String name) {
    public static ThreadAndLock current(String name) {
        return new ThreadAndLock(Thread.currentThread(), name);
    }
}
