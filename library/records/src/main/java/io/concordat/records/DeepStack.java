package io.concordat.records;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Runs the work on a deeply nested value with a large stack. Jackson recurses, and the allowed depth can overflow a
 * default stack, depending on what the JIT has compiled. A command of a few kilobytes would then stop replicas.
 */
final class DeepStack extends Thread {
    private static final int LEVELS_ON_ANY_STACK = 64;
    private static final long STACK_BYTES = 32 << 20;

    interface Work<T> {
        T run() throws IOException;
    }

    /** Jackson passes an {@link IOException} on unchanged. */
    private static final class Needed extends IOException {
        private static final long serialVersionUID = 1L;
    }

    private DeepStack(Runnable task) {
        super(null, task, "concordat-deep-value", STACK_BYTES);
        setDaemon(true);
    }

    /** The work reports its depth here. If that is too much for this thread, it starts again on another one. */
    static void reached(int depth) throws IOException {
        if (depth > LEVELS_ON_ANY_STACK && !(currentThread() instanceof DeepStack)) {
            throw new Needed();
        }
    }

    static <T> T ifNeeded(Work<T> work) throws IOException {
        try {
            return work.run();
        } catch (Needed deep) {
            return onNewThread(work);
        }
    }

    private static <T> T onNewThread(Work<T> work) throws IOException {
        CompletableFuture<T> result = new CompletableFuture<>();
        new DeepStack(() -> {
                    try {
                        result.complete(work.run());
                    } catch (Throwable e) {
                        result.completeExceptionally(e);
                    }
                })
                .start();
        try {
            return result.join(); // An interrupt must not change the result of a command.
        } catch (CompletionException e) {
            if (e.getCause() instanceof Error error) {
                throw error;
            }
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        }
    }
}
