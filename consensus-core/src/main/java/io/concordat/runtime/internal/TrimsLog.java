package io.concordat.runtime.internal;

import io.concordat.protocol.LogWrite.LogTail;

/** A protocol that can free log entries without a new snapshot, which a low volume would not take. */
public interface TrimsLog {
    /**
     * One of the next steps deletes the entries that the last compaction has kept, and that no member needs any more.
     * An input between steps, without effects.
     *
     * @param earlier a snapshot before the one from which the protocol has started. The log may begin there too.
     *     {@link LogTail#EMPTY} for none
     */
    void trimLog(LogTail earlier);

    /** Where the trimmed log begins: at {@code chosen}, or at {@code earlier} if that frees more. */
    static LogTail beginning(LogTail chosen, LogTail earlier, long neededAfter) {
        return earlier.index() > chosen.index() && earlier.index() <= neededAfter ? earlier : chosen;
    }
}
