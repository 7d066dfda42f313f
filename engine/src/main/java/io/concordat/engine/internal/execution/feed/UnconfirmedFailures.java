package io.concordat.engine.internal.execution.feed;

/**
 * The batches with a failed call of the machine that no quorum has confirmed yet. The call may have failed
 * at this member alone. A listener that passed such a batch would miss a command, and no repair would tell it so if the
 * member crashed first, because the replay may succeed. So listeners wait before it.
 */
final class UnconfirmedFailures {
    private static final long NONE = Long.MAX_VALUE;

    // Every batch in between counts as failed, which bounds the memory.
    private long first = NONE;
    private long last;

    void add(long index) {
        last = exist() ? Math.max(last, index) : index;
        first = Math.min(first, index);
    }

    void confirmed(long index) {
        first = index >= last ? NONE : Math.max(first, index + 1);
    }

    boolean exist() {
        return first != NONE;
    }

    boolean holdBack(long index) {
        return index >= first;
    }
}
