package io.concordat.engine.internal.log.disk;

import io.concordat.error.ErrorCode;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The disk refuses, fails or holds damaged data. Never retried: whether the last writes took effect is unknown. */
public final class StorageException extends IOException {
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    public StorageException(ErrorCode code, String message) {
        this(code, message, null);
    }

    public StorageException(ErrorCode code, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.code = code;
    }

    /** Something on the disk is not what was written there, or cannot be read. */
    public static StorageException failed(String message, @Nullable Throwable cause) {
        return new StorageException(ErrorCode.STORAGE_FAILED, message, cause);
    }

    public ErrorCode code() {
        return code;
    }
}
