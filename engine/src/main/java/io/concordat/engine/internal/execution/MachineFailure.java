package io.concordat.engine.internal.execution;

import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.error.StartRefused;
import io.concordat.text.internal.Thrown;
import java.io.IOError;

/** A call into a state machine has thrown. Unlike what it threw, this exception can always be printed. */
public final class MachineFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Throwable thrown;
    private final String method;
    private final String place;

    MachineFailure(String group, String method, Throwable thrown) {
        this(group, method, thrown, Thrown.printable(thrown));
    }

    private MachineFailure(String group, String method, Throwable thrown, Throwable printable) {
        super(
                "the state machine of group " + group + " failed in " + method + ": " + Thrown.describe(thrown),
                printable,
                true,
                false);
        this.thrown = thrown;
        this.method = method;
        StackTraceElement[] trace = printable.getStackTrace();
        this.place = method + " " + thrown.getClass().getName() + (trace.length == 0 ? "" : " " + trace[0]);
    }

    public String thrownText() {
        return Thrown.describe(thrown);
    }

    /** Without the exception's message, which may hold data that not every reader of a status may see. */
    String summary() {
        return thrown.getClass().getName() + " in " + method;
    }

    String method() {
        return method;
    }

    /** Equal for failures at the same place in the code. */
    String place() {
        return place;
    }

    /** An error of this JVM must not become a result: other replicas may have another one. The replica stops. */
    void rethrowIfLocal() {
        if (thrown instanceof Error error && Thrown.isLocal(error)) {
            throw error;
        }
    }

    /** For a failure while a node starts. */
    public StartRefused refusal() {
        Throwable reason = thrown.getClass() == IOError.class ? thrown.getCause() : thrown;
        ErrorCode code = reason instanceof StorageException ofStore
                ? ofStore.code()
                : thrown instanceof IllegalArgumentException ? ErrorCode.USAGE : ErrorCode.INTERNAL;
        return new StartRefused(code, String.valueOf(getMessage()), Thrown.printable(thrown));
    }
}
