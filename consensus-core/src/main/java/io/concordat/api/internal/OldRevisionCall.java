package io.concordat.api.internal;

import io.concordat.change.internal.parts.Revisions;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tells a codec that the current thread works for a log in which more bytes were accepted than now. It
 * travels with the thread, because the user's code calls codecs wherever it likes, and knows nothing of revisions.
 *
 * @param irregular is told what is irregular about bytes that another version of the library may have read otherwise
 * @param warnings gets what a later revision would refuse
 * @param outdated as {@code warnings}, for what also holds back engine revision 11
 */
public record OldRevisionCall(
        int revision, Consumer<String> irregular, Consumer<String> warnings, Consumer<String> outdated) {
    /** From the next engine revision on, irregular bytes are refused. */
    public static final int LAST_REVISION = Revisions.REGULAR_RECORDS - 1;

    private static final ThreadLocal<@Nullable OldRevisionCall> CURRENT = new ThreadLocal<>();

    public OldRevisionCall(int revision, Consumer<String> irregular) {
        this(revision, irregular, warning -> {}, warning -> {});
    }

    /** Whether the current thread works for a log of an engine revision before {@code first}. */
    public static boolean isBefore(int first) {
        OldRevisionCall old = CURRENT.get();
        return old != null && old.revision < first;
    }

    /** Whether a library has decided about irregular bytes in this log. */
    public boolean readsIrregular() {
        return revision <= LAST_REVISION;
    }

    /** Work that may throw. */
    public interface Work<T, E extends Exception> {
        T run() throws E;
    }

    /** Null if the present rules apply. */
    public static @Nullable OldRevisionCall current() {
        return CURRENT.get();
    }

    public <T, E extends Exception> T run(Work<T, E> work) throws E {
        OldRevisionCall outer = CURRENT.get();
        CURRENT.set(this);
        try {
            return work.run();
        } finally {
            CURRENT.set(outer);
        }
    }
}
