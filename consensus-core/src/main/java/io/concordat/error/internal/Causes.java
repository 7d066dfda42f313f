package io.concordat.error.internal;

import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The cause of a failure in the words of the operating system, without what Java and Netty add to them. */
public final class Causes {
    private static final Pattern SYSTEM_CALL = Pattern.compile("\\w+\\(\\.\\.\\) failed(?: with error\\(-?\\d+\\))?: ");
    private static final Pattern CLASS_NAME = Pattern.compile("\\b(?:[a-z]\\w*\\.)+[A-Z][\\w$]*Exception: ");

    /** A socket address prints itself as {@code name/address}, also without a name. */
    private static final Pattern NAMELESS_ADDRESS = Pattern.compile(": /(?=[\\d.]+:\\d+$|\\[)");

    private Causes() {}

    public static String plain(Throwable failure) {
        String message = firstMessage(failure);
        if (message == null) {
            return words(failure.getClass().getSimpleName());
        }
        String bare =
                CLASS_NAME.matcher(SYSTEM_CALL.matcher(message).replaceAll("")).replaceAll("");
        return NAMELESS_ADDRESS.matcher(bare).replaceFirst(": ");
    }

    private static @Nullable String firstMessage(Throwable failure) {
        Throwable cause = failure.getCause();
        return failure.getMessage() != null || cause == null ? failure.getMessage() : cause.getMessage();
    }

    /** {@code ClosedChannelException} becomes "closed channel". */
    private static String words(String className) {
        return className
                .replaceFirst("(?<=.)Exception$", "")
                .replaceAll("(?<=[a-z])(?=[A-Z])", " ")
                .toLowerCase(Locale.ROOT);
    }
}
