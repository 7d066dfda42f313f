package io.concordat.engine.internal.host;

import io.concordat.bytes.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Limits the operations of administrators that a node runs at once. Beyond the common limit each key has a few places
 * of its own, so that one administrator cannot crowd out those who revoke it. Thread-safe.
 */
final class OpenOperations {
    static final int COMMON = 16;
    private static final int OF_EACH_KEY = 2;

    private final List<Bytes> keys = new ArrayList<>();

    /** Returns false if there is no room. Otherwise {@link #end} must follow. */
    synchronized boolean begin(Bytes key) {
        return (keys.size() < COMMON || Collections.frequency(keys, key) < OF_EACH_KEY) && keys.add(key);
    }

    synchronized void end(Bytes key) {
        keys.remove(key);
    }
}
