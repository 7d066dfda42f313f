package io.concordat.engine.internal.execution;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Detects that one instance of a group's machine uses the state of a reader, because they share a map. That happens on
 * single members, so a command must get no result from it. Thread-safe.
 */
final class SharedMapCheck {
    private final MachineCalls executing;
    private final Set<Thread> readerThreads = ConcurrentHashMap.newKeySet();

    SharedMapCheck(MachineCalls executing) {
        this.executing = executing;
    }

    void readerEnters() {
        readerThreads.add(Thread.currentThread());
    }

    void readerLeaves() {
        readerThreads.remove(Thread.currentThread());
    }

    /**
     * The current thread uses a reader's state, but does not make that reader's call. It may be a helper, as in a
     * parallel stream. But an idle reader has no helpers.
     */
    void usedByAnotherThread(boolean readerIsIdle) {
        boolean forExecuting = readerIsIdle ? executing.running() != null : executing.isInCall(false);
        if (forExecuting || readerThreads.contains(Thread.currentThread())) {
            // Unlike an exception, this error stops the member instead of failing its command: see Thrown.isLocal.
            throw new LinkageError("instances of a machine with @ConcurrentReads share a map, as through a static field"
                    + " or a singleton bean: create such parts in open(), or remove the annotation. Keep the version");
        }
    }
}
