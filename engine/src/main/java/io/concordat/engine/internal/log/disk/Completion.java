package io.concordat.engine.internal.log.disk;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** How a disk operation ends: exactly one call, on any thread. */
public interface Completion {
    void done();

    /** Whether the operation took effect is unknown; {@code reason} is for the operator. */
    void failed(String reason);

    /** Calls {@code end} with null, or with the reason of the failure. */
    static Completion of(Consumer<@Nullable String> end) {
        return new Completion() {
            @Override
            public void done() {
                end.accept(null);
            }

            @Override
            public void failed(String reason) {
                end.accept(reason);
            }
        };
    }

    /** For callers that may block. In the simulator the disk completes these before it returns. */
    final class Awaited implements Completion {
        private static final long TIMEOUT_SECONDS = 120;

        private final CountDownLatch finished = new CountDownLatch(1);
        private volatile @Nullable String failure;

        @Override
        public void done() {
            finished.countDown();
        }

        @Override
        public void failed(String reason) {
            failure = reason;
            finished.countDown();
        }

        public boolean finished() {
            return finished.getCount() == 0;
        }

        /**
         * @throws StorageException when the operation failed or does not end; {@code what} names the operation in the
         *     message
         */
        public void await(String what) throws StorageException {
            try {
                if (!finished.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                    throw StorageException.failed(
                            what + ": the disk did not answer in " + TIMEOUT_SECONDS + " s", null);
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw StorageException.failed(what + ": interrupted", e);
            }
            String reason = failure;
            if (reason != null) {
                throw StorageException.failed(what + ": " + reason, null);
            }
        }
    }
}
