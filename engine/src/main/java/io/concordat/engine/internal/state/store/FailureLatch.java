package io.concordat.engine.internal.state.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Keeps the first failure of a database. The machine may catch the exception, so the engine asks here. Thread-safe. */
final class FailureLatch {
    private volatile @Nullable Throwable failure;

    interface DiskCall<T> {
        T run() throws IOException;
    }

    @Nullable
    Throwable failure() {
        return failure;
    }

    synchronized void fail(Throwable cause) {
        if (failure == null) {
            failure = cause;
        }
    }

    /** Throws {@link UncheckedIOException} if this or an earlier access has failed. */
    <T> T reading(DiskCall<T> access) {
        try {
            Throwable earlier = failure;
            if (earlier != null) {
                throw new IOException(earlier.getMessage(), earlier);
            }
            return access.run();
        } catch (IOException e) {
            fail(e);
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /** As {@link #reading}. Even a lack of memory or stack counts, because it may leave a change half made. */
    <T> T changing(DiskCall<T> access) {
        try {
            return reading(access);
        } catch (RuntimeException | Error e) {
            fail(e);
            throw e;
        }
    }
}
