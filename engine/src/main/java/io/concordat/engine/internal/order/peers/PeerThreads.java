package io.concordat.engine.internal.order.peers;

import io.concordat.engine.internal.loops.SerialExecutor;
import io.concordat.transport.Transport.Lane;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The threads that verify the frames of one peer. One frame can hold thousands of signatures, so no turn in a common
 * pool would be short enough. Each peer therefore has one thread of its own. The busy peers also divide the threads of
 * the pool, except for two, which stay free for clients and snapshots.
 *
 * <p>The connections of the peer take turns frame by frame, and so do the groups within a connection. Thread-safe.
 */
final class PeerThreads {
    private static final int KEPT_FREE = 2;

    /** Then a thread serves its other tasks. */
    private static final int FRAMES_PER_TASK = 8;

    private final Executor own;
    private final Executor pool;
    private final int lendable;
    private final AtomicInteger busyPeers;

    // All under this.
    private final Map<Lane, Queue<Runnable>> byLane = new EnumMap<>(Lane.class);
    private final Queue<Queue<Runnable>> turns = new ArrayDeque<>();
    private int waiting;
    private boolean ownIsBusy;
    private int borrowed;

    /** {@code busyPeers} is shared by all peers of a node. */
    PeerThreads(Executor own, Executor pool, int poolThreads, AtomicInteger busyPeers) {
        this.own = own;
        this.pool = pool;
        this.lendable = Math.max(0, poolThreads - KEPT_FREE);
        this.busyPeers = busyPeers;
    }

    /** For the frames of one group on one connection, which stay in order. */
    synchronized SerialExecutor newQueue(Lane lane) {
        Queue<Runnable> connection = byLane.computeIfAbsent(lane, same -> new ArrayDeque<>());
        return new SerialExecutor(frame -> add(connection, frame, 0), frame -> add(connection, frame, 1), 1);
    }

    /** {@code returning}: 1 if the caller has just finished a frame, so that it will take the next one itself. */
    private void add(Queue<Runnable> connection, Runnable frame, int returning) {
        boolean inPool;
        synchronized (this) {
            if (connection.isEmpty()) {
                turns.add(connection);
            }
            connection.add(frame);
            waiting++;
            inPool = ownIsBusy;
            if (!ownIsBusy) {
                ownIsBusy = true;
                busyPeers.incrementAndGet();
            } else if (waiting > returning && borrowed < mayBorrow()) {
                borrowed++;
            } else {
                return;
            }
        }
        start(inPool);
    }

    private int mayBorrow() {
        return lendable / Math.max(1, busyPeers.get());
    }

    private void start(boolean inPool) {
        (inPool ? pool : own).execute(() -> work(inPool));
    }

    private void work(boolean inPool) {
        boolean released = false;
        try {
            for (int i = 0; i < FRAMES_PER_TASK; i++) {
                Runnable frame = nextOrRelease(inPool);
                if (frame == null) {
                    released = true;
                    return;
                }
                frame.run();
            }
        } finally {
            if (!released) {
                start(inPool);
            }
        }
    }

    private synchronized @Nullable Runnable nextOrRelease(boolean inPool) {
        if (inPool && (waiting == 0 || borrowed > mayBorrow())) {
            borrowed--;
            return null;
        }
        if (waiting == 0) {
            ownIsBusy = false;
            busyPeers.decrementAndGet();
            return null;
        }
        Queue<Runnable> connection = turns.remove();
        if (connection.size() > 1) {
            turns.add(connection);
        }
        waiting--;
        return connection.remove();
    }
}
