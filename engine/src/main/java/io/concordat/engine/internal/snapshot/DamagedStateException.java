package io.concordat.engine.internal.snapshot;

import java.io.IOException;

/**
 * The entries of a state in the heap no longer give the fingerprint of its writes. Its snapshot would contradict the
 * cached hashes or hold the effects of later commands, so only the log still has the right data.
 */
public final class DamagedStateException extends IOException {
    public static final String MESSAGE =
            "the state is damaged: a stored entry has changed in memory, so the log is kept in place of a"
                    + " snapshot. If the state machine changes an array after passing it to Bytes.wrap, let it"
                    + " store a copy, under the same version(). Then stop all members, and start that code with"
                    + " replay.accept = \"all\". Otherwise check this host's memory. First read \"A damaged state\" in"
                    + " docs/use/machine-failures.md";

    private static final long serialVersionUID = 1L;

    DamagedStateException() {
        super(MESSAGE);
    }
}
