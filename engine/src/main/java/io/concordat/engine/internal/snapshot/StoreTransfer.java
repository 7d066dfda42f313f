package io.concordat.engine.internal.snapshot;

/**
 * A running transfer of a durable store.
 *
 * @param index the index of its snapshot
 * @param bytesPerSecond the rate with which it has begun
 * @param lateness the time that its source has taken, divided by the time after which another source would be tried
 */
public record StoreTransfer(long index, long bytes, long bytesPerSecond, double lateness, String progress) {}
