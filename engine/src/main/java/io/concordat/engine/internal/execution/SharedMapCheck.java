package io.concordat.engine.internal.execution;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Detects that one instance of a group's machine uses the state of another, because they share a map. That happens on
 * single members, so no call may get a result from it. Thread-safe.
 *
 * <p>The member stops if a command uses a reader's state. To go on, it would have to open the machine again and repeat
 * whichever call had failed, while a reader that is still in {@code open} may replace the map once more.
 */
final class SharedMapCheck {
    private static final String SHARED = "instances of a machine with @ConcurrentReads share a map, as through a static"
            + " field or a singleton bean: create such parts in open(), or remove the annotation. Keep the version";

    private final MachineCalls executing;
    private final Map<Thread, MachineCalls> readers = new ConcurrentHashMap<>();

    /** A reader has used the state of the executing instance, which can still answer in its place. */
    static final class LiveStateUsed extends LinkageError {
        private static final long serialVersionUID = 1;

        LiveStateUsed() {
            super(SHARED);
        }
    }

    SharedMapCheck(MachineCalls executing) {
        this.executing = executing;
    }

    void readerEnters(MachineCalls calls) {
        readers.put(Thread.currentThread(), calls);
    }

    void readerLeaves() {
        readers.remove(Thread.currentThread());
    }

    /**
     * The current thread uses a reader's state, but does not make that reader's call. It may be a helper, as in a
     * parallel stream. But an idle reader has no helpers.
     */
    void usedByAnotherThread(boolean readerIsIdle) {
        MachineCalls user = executing.isInCall(false) ? executing : readers.get(Thread.currentThread());
        if (user == null && readerIsIdle && executing.running() != null) {
            user = executing;
        }
        if (user != null) {
            // Unlike an exception, this error stops the member instead of failing its command: see Thrown.isLocal.
            throw user.spoil(new LinkageError(SHARED));
        }
    }

    /** The current thread uses the state of the executing instance, but does not make that instance's call. */
    void liveStateUsed() {
        MachineCalls reader = readers.get(Thread.currentThread());
        if (reader != null) {
            executing.warn("its queries stop the writes, and this member may stop, because " + SHARED + ".");
            throw reader.spoil(new LiveStateUsed());
        }
    }
}
