package io.concordat.text.internal;

import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The source of all loggers. They escape control characters in messages and exceptions, so that no text of a user can
 * forge a line, whatever the program's layout is.
 *
 * <p>A simulated node reports each injected fault as a real one would, which looks like a defect in the output of a
 * passing test. So the simulator mutes its own thread.
 */
public final class Logs {
    private static final ThreadLocal<@Nullable Consumer<String>> MUTED = new ThreadLocal<>();

    private Logs() {}

    public static Logger of(Class<?> owner) {
        return EscapingLogger.around(LoggerFactory.getLogger(owner));
    }

    /** Runs {@code work} and drops what it logs on this thread. Other threads log as before. */
    public static <T> T muted(Supplier<T> work) {
        return muted(work, mistake -> {});
    }

    /** The same, but {@code mistakes} gets the texts of {@link #showIfMuted}. */
    public static <T> T muted(Supplier<T> work, Consumer<String> mistakes) {
        Consumer<String> outer = MUTED.get();
        MUTED.set(mistakes);
        try {
            return work.get();
        } finally {
            MUTED.set(outer);
        }
    }

    /** For a warning that concerns the user's code, and not an injected fault. */
    public static void showIfMuted(String mistake) {
        Consumer<String> mistakes = MUTED.get();
        if (mistakes != null) {
            mistakes.accept(mistake);
        }
    }

    static boolean isAudible() {
        return MUTED.get() == null;
    }

    /** Shortens a text that a client or a peer has chosen, and removes line breaks and control characters. */
    public static String oneLine(String text, int longest) {
        String shown = text.length() <= longest ? text : text.substring(0, longest) + "...";
        return shown.replaceAll("[\\p{C}\\p{Z}]", " ");
    }
}
