package io.concordat.benchmark.load;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** Blocking threads that acquire a lock and release it at once. */
public final class LockLoad {
    private static final Future<?> DONE = CompletableFuture.completedFuture(true);

    private LockLoad() {}

    /** One connection with a session of its own. Thread-safe. */
    public interface Client {
        /** Returns when the release is confirmed. */
        void acquireAndRelease(String lock) throws Exception;
    }

    /** Serves until the input ends, and then ends the process. */
    public static void serve(Callable<Client> connect) {
        LoadProcess.serve(Operation.LOCK, () -> {
            List<Client> clients = LoadProcess.connections(connect);
            return (operation, connections, threads) -> ClosedLoop.ofThreads(threads, 1, thread -> {
                String lock = operation == Operation.CONTENDED_LOCK ? "contended" : "lock-" + thread;
                clients.get(thread % connections).acquireAndRelease(lock);
                return DONE;
            });
        });
    }
}
