package io.concordat.storage.internal.segments;

import io.concordat.runtime.internal.Uninterruptibly;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Runs tasks one at a time, beside the writes. */
interface Background {
    void after(Duration delay, Runnable task);

    /** Drops the tasks that are not due, and waits for the others. No task may be added afterwards. */
    void stop() throws IOException;

    /** A thread that exists only while there is work. */
    static Background thread() {
        ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1, task -> {
            Thread cleaner = new Thread(task, "concordat-log-cleaner");
            cleaner.setDaemon(true);
            return cleaner;
        });
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        thread.setKeepAliveTime(5, TimeUnit.SECONDS);
        thread.allowCoreThreadTimeOut(true);
        return new Background() {
            @Override
            public void after(Duration delay, Runnable task) {
                var unused = thread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
            }

            @Override
            public void stop() throws IOException {
                thread.shutdown();
                if (!Uninterruptibly.await(Duration.ofSeconds(60), thread::awaitTermination)) {
                    throw new IOException("the disk did not answer in 60 s");
                }
            }
        };
    }
}
