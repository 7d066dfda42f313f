package io.concordat.node.internal.process;

import io.concordat.runtime.internal.ThreadRuntime;
import io.concordat.runtime.internal.Uninterruptibly;
import io.concordat.text.internal.Logs;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Closes the parts of a node once and in order, from any thread and any number of callers. */
public final class NodeShutdown {
    private static final Logger LOG = Logs.of(NodeShutdown.class);
    /** More than the limits of all parts together. */
    private static final Duration LONGEST = Duration.ofMinutes(2);

    private final ThreadRuntime runtime;
    private final AtomicReference<@Nullable Thread> closer = new AtomicReference<>();
    private final CountDownLatch finished = new CountDownLatch(1);

    public NodeShutdown(ThreadRuntime runtime) {
        this.runtime = runtime;
    }

    /** Returns when the parts are closed; at once in a task of the node, because the parts wait for that task. */
    public void close(@Nullable AutoCloseable... parts) {
        Runnable closing = () -> {
            try {
                closeEach(parts);
            } finally {
                finished.countDown();
            }
        };
        if (runtime.runsCurrentThread()) {
            Thread other = new Thread(closing, "concordat-close");
            other.setDaemon(false); // the JVM must not end before the log is sealed
            if (closer.compareAndSet(null, other)) {
                other.start();
            }
        } else if (closer.compareAndSet(null, Thread.currentThread())) {
            closing.run();
        } else if (closer.get() != Thread.currentThread()) {
            Uninterruptibly.await(LONGEST, finished::await);
        }
    }

    /** Neither an interrupt nor a part that fails leaves later parts open. Null is a part that was never opened. */
    public static void closeEach(@Nullable AutoCloseable... parts) {
        boolean interrupted = false;
        for (AutoCloseable part : parts) {
            interrupted |= Thread.interrupted();
            try {
                if (part != null) {
                    part.close();
                }
            } catch (Exception | LinkageError e) {
                LOG.warn("A part of the node could not be closed. The other parts are closed now.", e);
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
