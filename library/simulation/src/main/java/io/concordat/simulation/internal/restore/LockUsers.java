package io.concordat.simulation.internal.restore;

import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockOptions;
import io.concordat.services.lock.LockRequest;
import io.concordat.simulation.internal.invariants.LockHolders;
import io.concordat.simulation.internal.invariants.LockHolders.Hold;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Programs that take locks in all clusters of a {@link Lineage}, and the resources that see their fences. */
final class LockUsers {
    /** Longer than the lowered lives of sessions. */
    private static final LockOptions LEASE = LockOptions.ofTtl(Duration.ofSeconds(12));

    private final Surroundings world;
    private final Map<Integer, Long> highestFence = new HashMap<>();
    private long floor;
    private int names;

    LockUsers(Surroundings world) {
        this.world = world;
    }

    /** Takes a lock and keeps it, so that backups hold it. In a new cluster the names begin again. */
    void take(Generation cluster, int group) {
        acquire(cluster.program(group), group, "lock-" + names++, Duration.ZERO);
    }

    /** {@code newFloor}: the lost cluster may have given out any fence up to it. */
    void newCluster(long newFloor) {
        floor = newFloor;
        names = 0;
    }

    private HeldLock acquire(Generation.Program program, int group, String name, Duration wait) {
        LockClient locks = new LockClient(program.client(), LEASE);
        HeldLock held = world.served(
                "the free lock " + name,
                () -> locks.acquireAsync(LockRequest.exclusive(name).as("main").within(wait)));
        long highest = Math.max(floor, highestFence.getOrDefault(group, 0L));
        world.require(
                held.fence() > highest,
                "fences-never-repeat",
                () -> "group " + group + " gives the fence " + held.fence() + ", which is not above " + highest);
        highestFence.put(group, held.fence());
        return held;
    }

    /** A holder is paused until its session has ended and another program has the lock. */
    void outlastAHolder(Generation cluster, int group) {
        String name = "contended-" + names++;
        Generation.Program paused = cluster.program(group);
        HeldLock first = acquire(paused, group, name, Duration.ZERO);
        if (world.random.chance(0.5)) {
            // The lease must also be renewed in time.
            world.pass(first.remaining().toMillis() + 100);
            CompletableFuture<Boolean> renewed = first.renewAsync();
            world.require(
                    world.succeeds(renewed) && renewed.join(),
                    "locks-are-kept",
                    () -> "the holder of " + name + " has lost it without a fault");
        }
        paused.process().freezeUntil(Long.MAX_VALUE / 2);
        HeldLock second = acquire(cluster.program(group), group, name, Surroundings.TIMEOUT);
        LockHolders holders = new LockHolders(world.checks);
        holders.acquired(new Hold(name, "the paused program", false, first.fence(), first::isHeld));
        holders.acquired(new Hold(name, "the next program", false, second.fence(), second::isHeld));
    }
}
