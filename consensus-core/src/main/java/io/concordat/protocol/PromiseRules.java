package io.concordat.protocol;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordKind;
import org.jspecify.annotations.Nullable;

/** Which messages are promises, and what must be durable at the sender before they leave. */
public interface PromiseRules {
    /** Whether messages of {@code kind} can be promises; others are not decoded for an audit. */
    default boolean concerns(int kind) {
        return true;
    }

    /**
     * Whether an entry is in the logs of a quorum before it is committed (Raft). Otherwise logs contain only decided
     * entries.
     */
    default boolean logsPrecedeCommitment() {
        return true;
    }

    /**
     * Why {@code write} does not prove the snapshot at which it lets the log begin. Null if it does, or if this
     * protocol's snapshots need no proof.
     */
    default @Nullable String unproved(LogStart start, LogWrite write) {
        return null;
    }

    /** Why {@code message} must not leave with this {@code image} on disk, or null if it may. */
    @Nullable
    String violation(int sender, Message message, DurableImage image);

    /** What a replica's log would contain after a power failure now, decoded from the synced disk. */
    interface DurableImage {
        HardState hardState();

        LogTail tail();

        /** The last entry that was deleted because a snapshot contains it; 0 if none was. */
        long compactedTo();

        /** The hash of the synced entry at {@code index}, or null. */
        @Nullable
        Hash hashAt(long index);

        /** The term of the synced entry at {@code index}, or -1. */
        long termAt(long index);

        /** The payload of a synced record of another kind than {@link RecordKind#BATCH}, or null. */
        default @Nullable Bytes record(RecordKind kind, long index) {
            return null;
        }

        /** The stored hash of a synced record of another kind than {@link RecordKind#BATCH}, or null. */
        default @Nullable Hash digestOf(RecordKind kind, long index) {
            return null;
        }
    }
}
