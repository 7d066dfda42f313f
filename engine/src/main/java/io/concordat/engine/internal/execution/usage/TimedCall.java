package io.concordat.engine.internal.execution.usage;

import io.concordat.bytes.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A finished call into a state machine. It is a value, so one thread can measure it and another can book it.
 *
 * @param client the key that has sent the request, or {@link #LOCAL}; null for a call that the group makes itself
 * @param weight for how many calls it counts; above 1 if it is a sample
 */
public record TimedCall(CallKind kind, @Nullable Bytes client, long nanos, int weight) {
    /** The program that hosts the member, when it reads without a key. */
    public static final Bytes LOCAL = Bytes.utf8("(local)");
}
