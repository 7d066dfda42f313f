package io.concordat.files;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The files and directories that this process has begun to write. The command line removes them when a signal ends it.
 * The library installs no hook for that, because a program may finish its work while it shuts down.
 */
public final class Unfinished {
    private static final Set<Runnable> REMOVALS = ConcurrentHashMap.newKeySet();

    private static volatile boolean ending;

    private Unfinished() {}

    /** Called before the first file is created. Returns false if the process is ending, and nothing may be begun. */
    static boolean begin(Runnable removal) {
        REMOVALS.add(removal);
        return !ending;
    }

    static void end(Runnable removal) {
        REMOVALS.remove(removal);
    }

    /** For a shutdown hook. */
    public static void removeAll() {
        ending = true;
        REMOVALS.forEach(Runnable::run);
    }

    /** Whether {@link #removeAll} has begun. It makes writes fail, which is no error to report. */
    public static boolean ending() {
        return ending;
    }
}
