package io.concordat.batch.internal;

import io.concordat.batch.Bundle;

/**
 * Which waiting bundles need no slot any more, because their client has got the results from another bundle. The engine
 * and the protocol must agree on that, or a backup would suspect its primary for a bundle that the primary has dropped.
 */
public final class StaleBundles {
    /** Below the number of every command. */
    public static final long NONE = -1;

    private StaleBundles() {}

    /** The last command of its session for whose result the client has signed in {@code decided}. */
    public static long acknowledgedBy(Bundle decided) {
        // A faulty client may acknowledge the commands of this very bundle, which still needs its reply.
        return decided.kind() == Bundle.Kind.COMMANDS
                ? Math.min(decided.repliesAcknowledged(), decided.firstNumber() - 1)
                : NONE;
    }

    /** {@code acknowledged} must come from a bundle with the same key and session. */
    public static boolean isStale(Bundle waiting, long acknowledged) {
        return waiting.kind() == Bundle.Kind.COMMANDS && waiting.lastNumber() <= acknowledged;
    }
}
