package io.concordat.jepsen.workload;

import io.concordat.jepsen.history.HistoryEvent;
import org.jspecify.annotations.Nullable;

/**
 * Records the operations of one client. After an operation without an answer the client continues as another process,
 * as histories require. Used by one thread.
 */
public final class OperationRecorder {
    /** A client begins so many processes at most. */
    private static final long FIRST_BESIDE = 1_000_000;

    private final Log log;
    private final Pause pause;
    private final int clients;
    private long process;

    /** Collects the operations of all clients. Thread-safe. */
    public interface Log {
        /** Nanoseconds since the run began. */
        long now();

        void event(HistoryEvent event);

        /** Why an operation failed or had no answer. */
        void clientError(String reason);
    }

    /** Blocks while a fault pauses the client. */
    public interface Pause {
        void awaitResumed() throws InterruptedException;
    }

    /** @param clients how many there are: the step from one process number of a client to its next */
    public OperationRecorder(int client, int clients, Log log, Pause pause) {
        this.process = client;
        this.clients = clients;
        this.log = log;
        this.pause = pause;
    }

    /** For the same client on another thread: {@code number} from 1 is different for each. */
    OperationRecorder beside(int number) {
        OperationRecorder other = new OperationRecorder(0, clients, log, pause);
        other.process = process + (long) number * clients * FIRST_BESIDE;
        return other;
    }

    /** Nanoseconds since the run began. */
    public long now() {
        return log.now();
    }

    public long process() {
        return process;
    }

    /** A paused client stops here. Call it between steps whose order others may disturb. */
    public void pausePoint() throws InterruptedException {
        pause.awaitResumed();
    }

    public Open invoke(String f, @Nullable Object key, @Nullable Object value) {
        return invokeAt(now(), f, key, value);
    }

    /** An operation that began at another moment, such as the loss of a lock. */
    public Open invokeAt(long nanos, String f, @Nullable Object key, @Nullable Object value) {
        Open open = new Open(new HistoryEvent(HistoryEvent.Type.INVOKE, process, f, value, key, nanos));
        log.event(open.call);
        return open;
    }

    /** An operation in flight. */
    public final class Open {
        private final HistoryEvent call;

        private Open(HistoryEvent call) {
            this.call = call;
        }

        public void ok(@Nullable Object value) {
            okAt(now(), value);
        }

        /** Its result was true at that moment, which may be earlier than now. */
        public void okAt(long nanos, @Nullable Object value) {
            end(HistoryEvent.Type.OK, value, nanos);
        }

        /** It certainly had no effect. */
        public void fail(String reason) {
            log.clientError(call.f() + " failed: " + reason);
            end(HistoryEvent.Type.FAIL, call.value(), now());
        }

        /** It may have had an effect, or may have one later. */
        public void unknown(String reason) {
            log.clientError(call.f() + " unknown: " + reason);
            end(HistoryEvent.Type.INFO, call.value(), now());
            process += clients;
        }

        private void end(HistoryEvent.Type type, @Nullable Object value, long nanos) {
            log.event(new HistoryEvent(type, process, call.f(), value, call.key(), Math.max(call.nanos(), nanos)));
        }
    }
}
