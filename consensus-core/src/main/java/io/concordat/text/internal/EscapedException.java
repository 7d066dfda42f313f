package io.concordat.text.internal;

import static io.concordat.text.internal.ControlCharacters.escape;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Stands in the log for an exception that quotes control characters, because layouts print exceptions as they are. Its
 * message has the class and the message of the original.
 */
final class EscapedException extends Exception {
    private static final long serialVersionUID = 1L;

    /** Causes and suppressed exceptions beyond this number are left out. */
    private static final int MOST = 100;

    /** {@code copied} ends cycles. */
    private EscapedException(Throwable original, Set<Throwable> copied) {
        super(escape(original.toString()));
        setStackTrace(Arrays.stream(original.getStackTrace())
                .map(EscapedException::escaped)
                .toArray(StackTraceElement[]::new));
        Throwable cause = original.getCause();
        if (cause != null && copied.size() < MOST && copied.add(cause)) {
            initCause(new EscapedException(cause, copied));
        }
        for (Throwable suppressed : original.getSuppressed()) {
            if (copied.size() < MOST && copied.add(suppressed)) {
                addSuppressed(new EscapedException(suppressed, copied));
            }
        }
    }

    /** {@code thrown} itself if no text in it, in its causes or in what it has suppressed needs escaping. */
    static Throwable ifNeeded(Throwable thrown) {
        Set<Throwable> seen = setOf(thrown);
        List<Throwable> all = new ArrayList<>(seen);
        for (int i = 0; i < all.size(); i++) {
            Throwable next = all.get(i);
            if (i == MOST || needsEscaping(next)) {
                return new EscapedException(thrown, setOf(thrown));
            }
            Stream.concat(Stream.ofNullable(next.getCause()), Arrays.stream(next.getSuppressed()))
                    .filter(seen::add)
                    .forEach(all::add);
        }
        return thrown;
    }

    private static Set<Throwable> setOf(Throwable first) {
        Set<Throwable> set = Collections.newSetFromMap(new IdentityHashMap<>());
        set.add(first);
        return set;
    }

    /** Layouts differ in which of these methods they call. */
    private static boolean needsEscaping(Throwable thrown) {
        return ControlCharacters.occurIn(thrown.toString() + thrown.getMessage() + thrown.getLocalizedMessage())
                || ControlCharacters.occurIn(Arrays.toString(thrown.getStackTrace()));
    }

    private static StackTraceElement escaped(StackTraceElement frame) {
        return ControlCharacters.occurIn(frame.toString())
                ? new StackTraceElement(
                        escape(frame.getClassName()),
                        escape(frame.getMethodName()),
                        escape(Objects.toString(frame.getFileName())),
                        frame.getLineNumber())
                : frame;
    }
}
