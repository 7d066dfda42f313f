package io.concordat.error.internal;

import io.concordat.error.ErrorCode;
import java.util.EnumSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What to do about an error. Only the place that detects the cause knows that, so it adds the advice to its message:
 * {@code the port is taken [next: Stop the process that has it.]}. As text, the advice reaches logs, the exceptions of
 * programs and the clients of every release, and stays intact when one message quotes others. The command line shows it
 * at the end of the error.
 *
 * <p>A message that is the result of a command is part of the replicated state, and cannot get advice afterwards.
 */
public final class Advice {
    /** The one advice to give up a member's data. It deletes nothing, because that data may be the only copy. */
    public static final String FETCH_AGAIN = "Only if the other members have a quorum without this one, move its data/"
            + " and its durable stores aside, and keep them until it has fetched the state again.";

    private static final Pattern IN_MESSAGE = Pattern.compile(" \\[next: ([^\\]\\n]+)]");

    /** No one advice fits all errors with these codes. */
    private static final Set<ErrorCode> MANY_CAUSES = EnumSet.of(
            ErrorCode.USAGE,
            ErrorCode.INTERNAL,
            ErrorCode.SNAPSHOT_REFUSED,
            ErrorCode.WRONG_CLUSTER,
            ErrorCode.WRONG_IDENTITY,
            ErrorCode.WRONG_CONFIGURATION,
            ErrorCode.WRONG_VERSION,
            ErrorCode.STORAGE_FAILED,
            ErrorCode.MALFORMED,
            ErrorCode.VERIFICATION_FAILED,
            ErrorCode.NOT_READY);

    /** Their explanation says that the client tries again. When one of them is reported, it has given up. */
    private static final Set<ErrorCode> HANDLED_BY_THE_CLIENT = EnumSet.of(
            ErrorCode.NOT_LEADER,
            ErrorCode.LEADERSHIP_LOST,
            ErrorCode.CONNECTION_LOST,
            ErrorCode.GAP,
            ErrorCode.SESSION_STALE);

    private Advice() {}

    /** {@code next} is one or more whole sentences, without square brackets. */
    public static String with(String message, String next) {
        return next.isEmpty() ? message : message + " [next: " + next + "]";
    }

    /** The advice in {@code message}, each piece once; empty if it has none. */
    public static String in(String message) {
        return IN_MESSAGE
                .matcher(message)
                .results()
                .map(found -> found.group(1))
                .distinct()
                .collect(Collectors.joining(" "));
    }

    /** Whether the cause is known, so that {@code message} needs no guesses about it. */
    public static boolean isIn(String message) {
        return IN_MESSAGE.matcher(message).find();
    }

    public static String without(String message) {
        return IN_MESSAGE.matcher(message).replaceAll("");
    }

    /** What is right for every error with this code; empty if that depends on the cause. */
    public static String general(ErrorCode code) {
        return MANY_CAUSES.contains(code) || HANDLED_BY_THE_CLIENT.contains(code) ? "" : code.next();
    }
}
