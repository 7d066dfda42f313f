package io.concordat.runtime.internal;

/** A protocol whose part of the node's heap can change while it runs, as groups are added and removed. */
public interface ResizableCache {
    /** From now on {@code bytes} replaces {@code Limits.entryCacheBytes}. An input between steps, without effects. */
    void resizeCache(int bytes);
}
