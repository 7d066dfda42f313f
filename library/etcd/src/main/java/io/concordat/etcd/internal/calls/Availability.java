package io.concordat.etcd.internal.calls;

import io.concordat.api.GroupStatus;
import io.concordat.etcd.internal.state.EtcdError;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Whether this node can serve: it has a leader, and has caught up once since its start. Before that its revision could
 * be lower than one that it has reported. Thread-safe.
 */
final class Availability {
    /** Longer than an election, and shorter than the 1.7 s that Patroni gives one node. */
    private static final long ELECTION_NANOS = 1_400_000_000L;

    private static final long OUTAGE_NANOS = 3_000_000_000L;
    private static final long CATCH_UP_NANOS = 5_000_000_000L;
    private static final CompletableFuture<Boolean> NOW = CompletableFuture.completedFuture(true);

    private final Deque<Waiter> waiters = new ArrayDeque<>();
    private final Set<Runnable> needLeader = ConcurrentHashMap.newKeySet();
    private final Set<Runnable> needRightState = ConcurrentHashMap.newKeySet();
    private volatile GroupStatus status = new GroupStatus("follower", 0, 0, 0, 0);
    private volatile boolean caughtUp;
    private long leaderlessSince = System.nanoTime();

    private record Waiter(long since, CompletableFuture<Boolean> served) {}

    GroupStatus status() {
        return status;
    }

    boolean hasCaughtUp() {
        return caughtUp;
    }

    boolean serves() {
        return caughtUp && status.leader() != 0;
    }

    void markCaughtUp() {
        caughtUp = true;
    }

    /** Waits through an election, and fails with "no leader" in an outage. */
    CompletableFuture<Boolean> whenServing() {
        if (serves()) {
            return NOW;
        }
        Waiter waiter = new Waiter(System.nanoTime(), new CompletableFuture<>());
        synchronized (this) {
            waiters.add(waiter);
        }
        return waiter.served();
    }

    /** Runs {@code action} whenever there has been no leader for longer than an election, until the result is run. */
    Runnable whenLeaderless(Runnable action) {
        needLeader.add(action);
        return () -> needLeader.remove(action);
    }

    /** Runs {@code action} whenever {@link #stateDiffers} is called, until the result is run. */
    Runnable whenStateDiffers(Runnable action) {
        needRightState.add(action);
        return () -> needRightState.remove(action);
    }

    /** The state of this node differs from that of a quorum. It serves nothing until it has caught up again. */
    void stateDiffers() {
        caughtUp = false;
        needRightState.forEach(Runnable::run);
    }

    /** Called often, by one thread. */
    void update(GroupStatus next, long now) {
        if (next.leader() != 0) {
            leaderlessSince = now;
        }
        status = next;
        long leaderless = now - leaderlessSince;
        long patience = next.leader() != 0 ? CATCH_UP_NANOS : leaderless > OUTAGE_NANOS ? 0 : ELECTION_NANOS;
        boolean serves = serves();
        List<Waiter> decided = new ArrayList<>(0);
        synchronized (this) {
            while (!waiters.isEmpty() && (serves || now - waiters.getFirst().since() >= patience)) {
                decided.add(waiters.removeFirst());
            }
        }
        for (Waiter waiter : decided) {
            if (serves) {
                waiter.served().complete(true);
            } else {
                waiter.served().completeExceptionally(EtcdError.NO_LEADER.exception());
            }
        }
        if (leaderless > ELECTION_NANOS) {
            needLeader.forEach(Runnable::run);
        }
    }
}
