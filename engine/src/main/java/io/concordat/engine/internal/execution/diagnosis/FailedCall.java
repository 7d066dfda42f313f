package io.concordat.engine.internal.execution.diagnosis;

import io.concordat.bytes.Bytes;
import java.util.Arrays;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * An exception of a user's state machine.
 *
 * @param request the command or query of the call; for {@code nextDeadline} the command before it
 */
public record FailedCall(int member, String method, @Nullable Bytes request, Throwable thrown) {
    private static final int SHOWN_CAUSES = 4;
    private static final Pattern LIBRARY_CLASS = Pattern.compile("(java|jdk|kotlin|com\\.(fasterxml|google\\.common)"
            + "|org\\.(junit|assertj|hamcrest|testng)|io\\.concordat\\.(api|bytes|engine|records|runtime))\\..*");

    public String describe(Function<Bytes, String> requestText) {
        StringBuilder text = new StringBuilder(method + "() of the state machine failed on member " + member);
        if (request != null) {
            text.append(" for ").append(requestText.apply(request));
        }
        return text + ": " + withUsersLines(thrown);
    }

    /** The exception and its causes, each with the line of the user's code that led to it. */
    public static String withUsersLines(Throwable thrown) {
        StringBuilder text = new StringBuilder();
        Throwable cause = thrown;
        for (int i = 0; cause != null && i < SHOWN_CAUSES; i++, cause = cause.getCause()) {
            text.append(i == 0 ? "" : "; caused by ").append(cause);
            Arrays.stream(cause.getStackTrace())
                    .takeWhile(frame -> !frame.getClassName().equals(DiagnosedMachine.class.getName()))
                    .filter(frame ->
                            !LIBRARY_CLASS.matcher(frame.getClassName()).matches())
                    .findFirst()
                    .ifPresent(frame -> text.append(" at ").append(frame));
        }
        return text.toString();
    }
}
