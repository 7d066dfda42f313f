package io.concordat.benchmark.load;

/** What a turn repeats. */
public enum Operation {
    /** A remote client sends a command. */
    COMMAND,
    /** A program adds to an account of its embedded ledger, or changes a record of its shop. */
    WRITE,
    /** A program reads an account, linearizably. */
    READ,
    /** As {@link #WRITE}, at random times. */
    ARRIVING_WRITE,
    /** As {@link #READ}, at random times. */
    ARRIVING_READ,
    /** A program reads an account at its own member, without a message. */
    LOCAL_READ,
    /** A program books a payment. */
    TRANSFER,
    /** As {@link #TRANSFER}, while a backlog of request ids expires. */
    EXPIRING_TRANSFER,
    /** As {@link #TRANSFER}, at random times, while one long query follows the other. */
    TRANSFER_BESIDE_QUERY,
    /** A thread acquires and releases a lock of its own. */
    LOCK,
    /** All threads acquire and release the same lock. */
    CONTENDED_LOCK;

    /** Whether the reply waits for a sync. */
    public boolean writes() {
        return this != READ && this != ARRIVING_READ && this != LOCAL_READ;
    }

    /** Whether calls begin at a given rate, without waiting for earlier replies. */
    public boolean arrives() {
        return this == ARRIVING_WRITE || this == ARRIVING_READ || this == TRANSFER_BESIDE_QUERY;
    }
}
