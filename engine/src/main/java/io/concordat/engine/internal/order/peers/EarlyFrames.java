package io.concordat.engine.internal.order.peers;

import io.concordat.transport.Frame;
import io.concordat.transport.Transport.Lane;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.TreeMap;

/**
 * Frames of peers that are already in a later epoch. Members enter it within milliseconds of each other, and its first
 * messages would otherwise be sent again only after a timeout. Thread-safe.
 */
final class EarlyFrames {
    /** A replica that has missed more must catch up anyway. */
    private static final int FRAMES_PER_PEER = 128;

    private final TreeMap<Integer, Deque<Held>> byPeer = new TreeMap<>();
    private long open = -1;

    record Held(int node, PeerInbox from, Lane lane, Frame frame) {
        void drop() {
            from.early.giveBack(PeerInbox.weight(frame));
        }
    }

    /** Returns false if the frame is not early: the group has opened its {@code epoch}, or a later one. */
    synchronized boolean hold(long epoch, Held held) {
        if (epoch <= open) {
            return false;
        }
        Deque<Held> frames = byPeer.computeIfAbsent(held.node(), node -> new ArrayDeque<>());
        while (frames.size() == FRAMES_PER_PEER || !held.from().early.take(PeerInbox.weight(held.frame()))) {
            if (frames.isEmpty()) {
                return true;
            }
            frames.removeFirst().drop();
        }
        frames.addLast(held);
        return true;
    }

    /** Returns all that are held. They still count in the accounts of their senders. */
    synchronized List<Held> open(long epoch) {
        open = Math.max(open, epoch);
        List<Held> all = byPeer.values().stream().flatMap(Deque::stream).toList();
        byPeer.clear();
        return all;
    }
}
