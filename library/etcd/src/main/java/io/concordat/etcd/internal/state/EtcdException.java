package io.concordat.etcd.internal.state;

import io.concordat.error.internal.Setback;

/** Ends a call with a gRPC status. It is an answer and no defect, so it has no stack trace. */
public final class EtcdException extends RuntimeException {
    public static final int UNKNOWN = 2;
    public static final int INVALID_ARGUMENT = 3;
    public static final int NOT_FOUND = 5;
    public static final int PERMISSION_DENIED = 7;
    public static final int RESOURCE_EXHAUSTED = 8;
    public static final int FAILED_PRECONDITION = 9;
    public static final int OUT_OF_RANGE = 11;
    public static final int UNIMPLEMENTED = 12;
    public static final int INTERNAL = 13;
    public static final int UNAVAILABLE = 14;
    public static final int UNAUTHENTICATED = 16;

    private static final long serialVersionUID = 1L;

    private final int code;
    private final int status;
    private final String text;

    /** For an error that is no {@link EtcdError}. */
    public EtcdException(int status, String text) {
        this(0, status, text);
    }

    EtcdException(int code, int status, String text) {
        super(text, null, false, false);
        this.code = code;
        this.status = status;
        this.text = text;
    }

    /** As {@link EtcdError#code}; 0 for other errors. */
    public int code() {
        return code;
    }

    /** The number of the gRPC status. */
    public int status() {
        return status;
    }

    public String text() {
        return text;
    }

    /**
     * This error for a call that was admitted earlier and still runs. If only its login is outdated, as after
     * {@code auth enable}, the failure is passing: the client connects again, logs in and resumes.
     */
    public EtcdException inRunningCall() {
        return code == EtcdError.USER_EMPTY.code() || code == EtcdError.INVALID_TOKEN.code()
                ? new EtcdException(UNAVAILABLE, "concordat: the login of this call is outdated; log in and call again")
                : this;
    }

    /** What etcd's clients make of this error: they resume a stream after UNAVAILABLE. */
    public Setback setback() {
        return status == UNAVAILABLE ? Setback.PASSING : Setback.LASTING;
    }
}
