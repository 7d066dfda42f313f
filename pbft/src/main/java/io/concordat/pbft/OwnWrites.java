package io.concordat.pbft;

/** How far the disk of this replica has come with its writes, which it syncs in order. */
final class OwnWrites {
    private long last;
    private long synced;

    /** @param write its number, or 0 if the step has written nothing */
    void issued(long write) {
        last = Math.max(last, write);
    }

    void synced(long write) {
        synced = write;
    }

    long last() {
        return last;
    }

    boolean isSynced(long write) {
        return write <= synced;
    }
}
