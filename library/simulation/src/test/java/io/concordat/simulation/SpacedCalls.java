package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Times calls that begin at fixed intervals of virtual time, and do not wait for each other. */
record SpacedCalls(SimulatedCluster world, Supplier<CompletableFuture<Outcome>> call) {

    /** The median of calls that are {@code nanosApart}, divided by that of lone ones. */
    double slowdown(long nanosApart) {
        long lone = sortedNanos(5, 100 * MILLI).get(2);
        return (double) sortedNanos(81, nanosApart).get(40) / lone;
    }

    List<Long> sortedNanos(int calls, long nanosApart) {
        List<CompletableFuture<Long>> times = new ArrayList<>();
        while (times.size() < calls) {
            long began = world.time.now();
            times.add(call.get().thenApply(outcome -> {
                assertThat(outcome).isInstanceOf(Outcome.Reply.class);
                return world.time.now() - began;
            }));
            world.time.runUntil(began + nanosApart);
        }
        world.time.runUntil(world.time.now() + 200 * MILLI);
        assertThat(world.invariants.checks.violations()).isEmpty();
        assertThat(times).allMatch(CompletableFuture::isDone);
        return times.stream().map(CompletableFuture::join).sorted().toList();
    }
}
