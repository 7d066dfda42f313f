package io.concordat.files;

import io.concordat.error.ErrorCode;
import io.concordat.memory.internal.MemoryPlan;
import io.concordat.memory.internal.PlanRefused;
import java.util.function.Supplier;

/** A file, key or value that cannot be used; the message is for the person who wrote it. */
public final class ConfigRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int LONGEST = 4_000;
    private static final int KEPT = 150;

    private final ErrorCode code;
    private final String expected;

    public ConfigRefused(ErrorCode code, String message, String expected) {
        super(shortened(message));
        this.code = code;
        this.expected = expected;
    }

    /** A message quotes what it refuses, which may be most of a file. The cause stands at one of its ends. */
    private static String shortened(String message) {
        return message.length() <= LONGEST
                ? message
                : message.substring(0, KEPT) + " ... " + message.substring(message.length() - KEPT);
    }

    public static ConfigRefused usage(String message, String expected) {
        return new ConfigRefused(ErrorCode.USAGE, message, expected);
    }

    /** The result of a step of the {@link MemoryPlan}, whose refusal becomes one of this class. */
    public static <T> T planned(Supplier<T> step) {
        try {
            return step.get();
        } catch (PlanRefused e) {
            throw usage(e.problem, e.expected);
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()), "");
        }
    }

    public ErrorCode code() {
        return code;
    }

    /** The same in one message, for programs that use the library. */
    public IllegalArgumentException asIllegalArgument() {
        return new IllegalArgumentException(getMessage() + (expected.isEmpty() ? "" : "; expected: " + expected), this);
    }

    /** What would have been right; may be empty. */
    public String expected() {
        return expected;
    }
}
