package io.concordat.engine.internal.replica;

import java.lang.ref.WeakReference;

/** Whether the heap still has to hold an object. */
final class Released {
    private static final int COLLECTIONS = 20;

    private Released() {}

    /** Collects garbage; true when nothing refers to the object any more. */
    static boolean is(WeakReference<?> object) {
        for (int i = 0; i < COLLECTIONS && object.get() != null; i++) {
            System.gc();
        }
        return object.get() == null;
    }
}
