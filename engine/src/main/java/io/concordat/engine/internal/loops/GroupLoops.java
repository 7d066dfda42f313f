package io.concordat.engine.internal.loops;

import io.concordat.runtime.HostRuntime.Loop;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The threads of one group, and the moments at which its periodic tasks wake them. Thread-safe. */
public final class GroupLoops {
    /** Steps the protocol. */
    public final Loop protocol;
    /** See {@link NodeLoops#reading}. */
    public final Loop reading;

    private final NodeLoops node;
    private final int id;
    private final String name;
    private final Map<String, Loop> loops = new TreeMap<>();
    private volatile boolean removed;

    public GroupLoops(NodeLoops node, int id, String name) {
        this.node = node;
        this.id = id;
        this.name = name;
        this.protocol = node.protocolLoop(id, "group-" + name);
        this.reading = node.reading;
    }

    /** For calls of the state machine: one loop for each purpose, made at its first use. */
    public synchronized Loop of(String purpose) {
        return loops.computeIfAbsent(
                purpose,
                same -> removed ? node.runtime.newPooledLoop(purpose) : node.machineLoop(id, purpose + "-" + name));
    }

    public void markRemoved() {
        removed = true;
    }

    public boolean isRemoved() {
        return removed;
    }

    /** Gives the threads of a removed group back. Completes when the tasks that it has submitted have ended. */
    public CompletableFuture<Void> release() {
        List<Loop> own;
        synchronized (this) {
            own = List.copyOf(loops.values());
        }
        CompletableFuture<Void> ended = CompletableFuture.allOf(Stream.concat(own.stream(), Stream.of(reading))
                .map(each -> CompletableFuture.runAsync(() -> {}, each))
                .toArray(CompletableFuture[]::new));
        own.forEach(node.runtime::release);
        return ended;
    }

    /**
     * Whether the group sleeps, and waits for turns. The first one only rests: it decides changes, and its own
     * heartbeats cost no more than shared ones.
     */
    public static boolean sleeps(int group) {
        return group != 0;
    }

    public boolean sleeps() {
        return sleeps(id);
    }

    /**
     * The delay of a periodic task, {@code periodNanos} at most. All groups that sleep choose the same moments, so a
     * thread wakes once for all of them, and their messages to a peer leave together.
     */
    public long untilNext(long periodNanos) {
        return sleeps() ? periodNanos - Math.floorMod(now(), periodNanos) : periodNanos;
    }

    public long now() {
        return node.runtime.clock().monotonicNanos();
    }
}
