package io.concordat.engine.internal.execution.readers;

import io.concordat.engine.internal.execution.MachineReader;
import io.concordat.engine.internal.execution.ReaderSource;
import io.concordat.runtime.HostRuntime.Clock;
import io.concordat.runtime.HostRuntime.Loop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/** The open readers of one group in one epoch, while no job uses them. Thread-safe. */
public final class GroupReaders {
    private static final long IDLE_NANOS = 5_000_000_000L;

    public final ReaderSource source;
    final Clock clock;
    private final Supplier<Loop> timers;

    /** The last one is used first, so that the others can end. */
    private final Deque<MachineReader> idle = new ArrayDeque<>();

    /** So many were idle all the time since the last {@link #trim}. */
    private int unused;

    private boolean trimming;
    private volatile boolean closed;

    GroupReaders(ReaderSource source, Clock clock, Supplier<Loop> timers) {
        this.source = source;
        this.clock = clock;
        this.timers = timers;
    }

    /** It may not be open yet. */
    synchronized MachineReader borrow() {
        MachineReader last = idle.pollLast();
        unused = Math.min(unused, idle.size());
        return last == null ? new MachineReader(source, clock) : last;
    }

    synchronized void giveBack(MachineReader reader) {
        idle.addLast(reader);
        if (!trimming) {
            trim();
        }
    }

    private synchronized void trim() {
        for (int i = 0; i < unused; i++) {
            idle.removeFirst();
        }
        unused = idle.size();
        trimming = unused > 0;
        if (trimming) {
            timers.get().schedule(IDLE_NANOS, this::trim);
        }
    }

    void close() {
        closed = true;
    }

    boolean isClosed() {
        return closed;
    }
}
