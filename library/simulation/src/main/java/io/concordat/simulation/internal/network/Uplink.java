package io.concordat.simulation.internal.network;

import io.concordat.simulation.internal.time.VirtualTime;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.util.ArrayDeque;

/**
 * The way of one machine into the network, or out of it. If it is thin, all lanes and client connections of the machine
 * take turns, packet by packet, as TCP connections share a bottleneck: a heartbeat overtakes a large frame of another
 * lane.
 */
final class Uplink {
    static final int PACKET_BYTES = 1_500;
    /** On a faster link a turn has several packets, which saves events. */
    private static final int MOST_TURNS_PER_SECOND = 1_000;

    private final VirtualTime time;
    private final ArrayDeque<Sender> turns = new ArrayDeque<>();
    private long bytesPerSecond;
    private boolean silent;
    private boolean busy;

    /** A connection with bytes that wait for the uplink. */
    interface Sender {
        /** The remaining bytes of all frames that wait. */
        int bytesLeft();

        /** So many bytes have left. The sender asks for another turn if it has more. */
        void left(int bytes);
    }

    Uplink(VirtualTime time) {
        this.time = time;
    }

    /** 0 for no limit. */
    void limit(long rate) {
        bytesPerSecond = rate;
    }

    boolean isThin() {
        return bytesPerSecond > 0;
    }

    boolean isThinnerThan(Uplink other) {
        return isThin() && (!other.isThin() || bytesPerSecond < other.bytesPerSecond);
    }

    void silence(boolean whether) {
        silent = whether;
    }

    /** Whether nothing leaves or reaches the machine. */
    boolean isSilent() {
        return silent;
    }

    void awaitTurn(Sender sender) {
        turns.add(sender);
        if (!busy) {
            nextTurn();
        }
    }

    private void nextTurn() {
        Sender sender = turns.poll();
        busy = sender != null;
        if (sender == null) {
            return;
        }
        long most = isThin() ? Math.max(PACKET_BYTES, bytesPerSecond / MOST_TURNS_PER_SECOND) : Long.MAX_VALUE;
        int bytes = (int) Math.min(most, sender.bytesLeft());
        time.after(isThin() ? bytes * 1_000_000_000L / bytesPerSecond : 0, null, Activity.CONNECT, () -> {
            sender.left(bytes);
            nextTurn();
        });
    }
}
