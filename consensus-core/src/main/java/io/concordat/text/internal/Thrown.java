package io.concordat.text.internal;

import java.io.IOError;
import java.util.ServiceConfigurationError;

/** Inspects what users' code has thrown. The methods of such an exception are users' code too, and may throw. */
public final class Thrown {
    private static final int MAX_TEXT = 1_000;
    private static final int MAX_NESTED = 64;

    private Thrown() {}

    /** Whether the cause lies in this JVM, so that other replicas may complete the same call. */
    public static boolean isLocal(Throwable thrown) {
        return thrown instanceof VirtualMachineError
                || thrown instanceof LinkageError
                || thrown instanceof ServiceConfigurationError
                || thrown instanceof IOError;
    }

    /** For code that turns all other failures of a program's function into a result. */
    public static void rethrowIfLocal(Throwable thrown) {
        if (thrown instanceof Error error && isLocal(error)) {
            throw error;
        }
    }

    /** Class and message, in one line of bounded length. The message may quote a command. */
    public static String describe(Throwable thrown) {
        try {
            String text = thrown.toString();
            return ControlCharacters.escape(text.length() <= MAX_TEXT ? text : text.substring(0, MAX_TEXT) + "...");
        } catch (Throwable e) {
            return thrown.getClass().getName();
        }
    }

    /** {@code thrown} itself if a logger can print it, otherwise a copy with its name and stack trace. */
    public static Throwable printable(Throwable thrown) {
        if (remainingAfter(thrown, MAX_NESTED) >= 0) {
            return thrown;
        }
        Throwable copy = new IllegalStateException(describe(thrown));
        try {
            copy.setStackTrace(thrown.getStackTrace());
        } catch (Throwable e) {
            copy.setStackTrace(new StackTraceElement[0]);
        }
        return copy;
    }

    /** Calls what a logger calls, on at most {@code allowed} exceptions. Negative if one fails or there are more. */
    private static int remainingAfter(Throwable thrown, int allowed) {
        try {
            int size = thrown.toString().length()
                    + String.valueOf(thrown.getMessage()).length()
                    + thrown.getStackTrace().length;
            if (allowed <= 0 || size > MAX_NESTED * MAX_TEXT) {
                return -1;
            }
            Throwable cause = thrown.getCause();
            int remaining = cause == null ? allowed - 1 : remainingAfter(cause, allowed - 1);
            for (Throwable suppressed : thrown.getSuppressed()) {
                remaining = remainingAfter(suppressed, remaining);
            }
            return remaining;
        } catch (Throwable e) {
            return -1;
        }
    }
}
