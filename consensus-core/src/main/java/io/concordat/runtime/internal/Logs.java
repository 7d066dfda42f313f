package io.concordat.runtime.internal;

import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.spi.CallerBoundaryAware;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * Loggers for code that also runs in the simulator. A simulated node reports each injected fault as a real one would,
 * which looks like a defect in the output of a passing test. So the simulator mutes its own thread.
 */
public final class Logs {
    private static final ThreadLocal<@Nullable Consumer<String>> MUTED = new ThreadLocal<>();

    private Logs() {}

    public static Logger of(Class<?> owner) {
        Logger target = LoggerFactory.getLogger(owner);
        try {
            return new MutingLogger(target);
        } catch (NoClassDefFoundError e) {
            // Many libraries still bring SLF4J 1.7, which lacks the superclass. Then the simulator is not muted.
            return target;
        }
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

    private static boolean isAudible() {
        return MUTED.get() == null;
    }

    @SuppressWarnings("serial") // A logger is deserialized by its name.
    private static final class MutingLogger extends LegacyAbstractLogger {
        private final transient Logger target;

        MutingLogger(Logger target) {
            this.target = target;
            this.name = target.getName();
        }

        @Override
        public boolean isTraceEnabled() {
            return target.isTraceEnabled() && isAudible();
        }

        @Override
        public boolean isDebugEnabled() {
            return target.isDebugEnabled() && isAudible();
        }

        @Override
        public boolean isInfoEnabled() {
            return target.isInfoEnabled() && isAudible();
        }

        @Override
        public boolean isWarnEnabled() {
            return target.isWarnEnabled() && isAudible();
        }

        @Override
        public boolean isErrorEnabled() {
            return target.isErrorEnabled() && isAudible();
        }

        /** With this boundary, a log pattern shows the class and line of the caller, not those of this wrapper. */
        @Override
        protected String getFullyQualifiedCallerName() {
            return LegacyAbstractLogger.class.getSuperclass().getName();
        }

        @Override
        protected void handleNormalizedLoggingCall(
                Level level,
                @Nullable Marker marker,
                String pattern,
                Object @Nullable [] arguments,
                @Nullable Throwable cause) {
            LoggingEventBuilder event = target.makeLoggingEventBuilder(level);
            if (event instanceof CallerBoundaryAware located) {
                located.setCallerBoundary(getFullyQualifiedCallerName());
            }
            event.setCause(cause).log(pattern, arguments == null ? new Object[0] : arguments);
        }
    }

    /** Shortens a text that a client or a peer has chosen, and removes line breaks and control characters. */
    public static String oneLine(String text, int longest) {
        String shown = text.length() <= longest ? text : text.substring(0, longest) + "...";
        return shown.replaceAll("[\\p{C}\\p{Z}]", " ");
    }
}
