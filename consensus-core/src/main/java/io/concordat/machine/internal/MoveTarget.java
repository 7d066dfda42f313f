package io.concordat.machine.internal;

/**
 * The state of a store, as a {@link MachineOnDisk} reports to it. The engine learns of such a machine this way, because
 * tests and programs may wrap a machine, but not the state of its store.
 */
public interface MoveTarget {
    /**
     * @param inHeap how many entries the heap had before {@code open}
     * @param underWay whether those entries belonged to a move already
     * @param writtenBytes the heap that the writes of {@code open} take
     */
    record Opened(long inHeap, boolean underWay, long writtenBytes) {}

    /** Called at the end of the machine's {@code open}. */
    void opened(Opened move);
}
