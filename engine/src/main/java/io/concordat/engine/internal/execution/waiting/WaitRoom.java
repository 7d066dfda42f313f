package io.concordat.engine.internal.execution.waiting;

import io.concordat.bytes.Bytes;
import io.concordat.feed.internal.HintQuestion;
import io.concordat.runtime.internal.Invariant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/** Limits what a node holds for waiting calls, for each client key and for all of them. Thread-safe. */
public final class WaitRoom {
    static final int MAILBOXES_OF_A_KEY = 4_096;

    /** One key may take half. */
    private final long mostBytes =
            Math.max(32 << 20, Math.min(256 << 20, Runtime.getRuntime().maxMemory() / 8));

    private final Map<Bytes, Use> byKey = new HashMap<>();
    private long bytes;

    record Use(int mailboxes, int calls, long bytes) {
        static final Use NOTHING = new Use(0, 0, 0);

        Use plus(Use other, int times) {
            return new Use(
                    mailboxes + times * other.mailboxes, calls + times * other.calls, bytes + times * other.bytes);
        }
    }

    /** Takes all of {@code more}, or returns false and takes nothing. */
    synchronized boolean take(Bytes key, Use more) {
        Use then = byKey.getOrDefault(key, Use.NOTHING).plus(more, 1);
        boolean fits = then.mailboxes <= MAILBOXES_OF_A_KEY
                && then.calls <= HintQuestion.CALLS_OF_A_KEY
                && then.bytes <= mostBytes / 2
                && bytes + more.bytes <= mostBytes;
        if (fits) {
            byKey.put(key, then);
            bytes += more.bytes;
        }
        return fits;
    }

    synchronized void giveBack(Bytes key, Use taken) {
        Use then = Objects.requireNonNull(byKey.get(key), "room was given back twice")
                .plus(taken, -1);
        Invariant.check(
                then.mailboxes >= 0 && then.calls >= 0 && then.bytes >= 0, "a key gives back more than it has taken");
        bytes -= taken.bytes;
        byKey.compute(key, (same, before) -> then.equals(Use.NOTHING) ? null : then);
    }
}
