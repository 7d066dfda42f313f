package io.concordat.simulation.internal.restore;

import io.concordat.crypto.Signer;
import io.concordat.crypto.Verifier;
import io.concordat.runtime.HostRuntime;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.invariants.Checks;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.SimulatedRuntime;
import io.concordat.simulation.internal.time.SimulatedRuntime.NodeClock;
import io.concordat.simulation.internal.time.VirtualTime;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/** What outlasts the clusters of a {@link Lineage}: time, chance, keys and the list of violations. One thread. */
public final class Surroundings {
    static final long MILLI = 1_000_000;
    static final Duration TIMEOUT = Duration.ofSeconds(20);

    private static final int ATTEMPTS = 3;

    final VirtualTime time;
    final RandomSource random;
    final LongFunction<Signer> keys;
    final Verifier verifier;
    final Checks checks;

    /** Ends the run, whose later steps would only show the consequences of a violation. */
    static final class Violated extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /** {@code keys} gives the same signer for the same number. */
    public Surroundings(RandomSource random, LongFunction<Signer> keys, Verifier verifier, Checks checks) {
        this.random = random;
        this.keys = keys;
        this.verifier = verifier;
        this.checks = checks;
        this.time = new VirtualTime((owner, thrown) -> {
            StackTraceElement[] stack = thrown.getStackTrace();
            checks.violated(
                    "nothing-thrown",
                    "around a restore, " + owner + " threw " + thrown + (stack.length == 0 ? "" : " at " + stack[0]));
        });
    }

    HostRuntime runtime(Incarnation process) {
        return new SimulatedRuntime(time, process, new NodeClock(time, random.nextLong() >>> 4), random.split());
    }

    void pass(long millis) {
        time.runUntil(time.now() + millis * MILLI);
        if (checks.broken()) {
            throw new Violated();
        }
    }

    /** Returns whether {@code future} has a result. */
    boolean succeeds(CompletableFuture<?> future) {
        long deadline = time.now() + 2 * TIMEOUT.toNanos();
        while (!future.isDone() && time.now() < deadline) {
            pass(1);
        }
        return future.isDone() && !future.isCompletedExceptionally();
    }

    /** The result of a request that a cluster with a quorum must serve. It is repeated if it fails. */
    <T> T served(String what, Supplier<CompletableFuture<T>> request) {
        for (int attempt = 1; ; attempt++) {
            CompletableFuture<T> result = request.get();
            if (succeeds(result)) {
                return result.join();
            }
            require(attempt < ATTEMPTS, "restored-cluster-serves", () -> what + " is not served: " + result);
        }
    }

    void require(boolean holds, String invariant, Supplier<String> message) {
        if (!holds) {
            throw violated(invariant, message.get());
        }
    }

    Violated violated(String invariant, String message) {
        checks.violated(invariant, message);
        return new Violated();
    }
}
