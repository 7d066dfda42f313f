package io.concordat.client.internal.reads;

import io.concordat.config.Limits;
import io.concordat.transport.Frame;

/**
 * Bounds the reads in flight. A connection closes if too much waits to be sent, and the same reads would then close the
 * next one. Confined to the client's loop.
 */
final class ReadWindow {
    /** Commands and other groups use the connection too. */
    private static final int SHARES = 4;

    private final int mostOrdered;
    private final long mostBytes;
    private int ordered;
    private long bytes;
    private boolean awaited;

    ReadWindow(int mostOrdered, Limits limits) {
        this.mostOrdered = mostOrdered;
        this.mostBytes = limits.connectionOutboundBytes() / SHARES;
    }

    /** Whether another read of any size may be sent. If not, {@link #ended} tells when to ask again. */
    boolean admits() {
        boolean room = ordered < mostOrdered && bytes < mostBytes;
        awaited |= !room;
        return room;
    }

    void sent(Frame read) {
        ordered += read.kind() == Frame.Kind.BUNDLE ? 1 : 0;
        bytes += read.length();
    }

    /** Returns whether it is time to send the reads that wait. */
    boolean ended(Frame read) {
        ordered -= read.kind() == Frame.Kind.BUNDLE ? 1 : 0;
        bytes -= read.length();
        return awaited && ordered <= mostOrdered / 2 && bytes <= mostBytes / 2;
    }
}
