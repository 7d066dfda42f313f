package io.concordat.change.internal;

import io.concordat.bytes.Bytes;
import java.util.Optional;
import java.util.stream.Stream;

/** The answer to {@link NodeOperations#PURGE} or its check. It is sent as its name. */
public enum PurgeState {
    /** The member has not executed the index yet. */
    BEHIND,
    RUNNING,
    /** Also if the group has no store. */
    DONE,
    /** The store is the program's own, which the node cannot purge. */
    UNSUPPORTED,
    /** Only for a check: a snapshot from before the purge has not been removed yet. */
    OLD_SNAPSHOT,
    /** Only for a check: a checkpoint or a state from before the purge remains, which no snapshot replaces. */
    KEPT_CHECKPOINT;

    public Bytes encode() {
        return Bytes.utf8(name());
    }

    public static Optional<PurgeState> decode(Bytes answer) {
        return Stream.of(values())
                .filter(state -> state.encode().equals(answer))
                .findFirst();
    }
}
