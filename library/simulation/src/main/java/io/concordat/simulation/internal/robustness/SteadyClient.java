package io.concordat.simulation.internal.robustness;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.monitor.PaddedCommands;
import io.concordat.simulation.internal.time.Incarnation;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import io.concordat.simulation.internal.world.ByzantineAssignment;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** A correct client that always has the same number of commands outstanding, and counts how they end. */
final class SteadyClient {
    /** The default of {@code client.timeout}. */
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final Duration TIME_TO_LIVE = Duration.ofMinutes(10);
    private static final long PAUSE_AFTER_FAILURE_NANOS = 100_000_000;

    private final SimulatedCluster cluster;
    private final Traffic traffic;
    private final int machine;
    private final int group;
    private long commands;
    private Count count = new Count();

    /** The commands that have ended in one period. */
    static final class Count {
        long replies;
        long failures;
        long longestNanos;
    }

    SteadyClient(SimulatedCluster cluster, Traffic traffic, int number) {
        this.cluster = cluster;
        this.traffic = traffic;
        this.machine = cluster.machines.client(number);
        this.group = number % traffic.groups();
    }

    void start() {
        Incarnation process = new Incarnation(machine, 1, "client-" + machine);
        CompletableFuture<?> unused = cluster.newClient(
                        process, cluster.plan.signatures.signer(machine), group, cluster.random.split())
                .openSession(TIME_TO_LIVE, TIMEOUT)
                .thenAccept(session -> IntStream.range(0, traffic.outstanding()).forEach(each -> submit(session)));
    }

    /** What has ended since the last call. */
    Count takeCount() {
        Count taken = count;
        count = new Count();
        return taken;
    }

    private void submit(ClientSession session) {
        long id = machine * ByzantineAssignment.COMMANDS_PER_CLIENT + ++commands;
        long sentAt = cluster.time.now();
        Bytes command = PaddedCommands.of(id, traffic.commandBytes(), Bytes.EMPTY);
        CompletableFuture<?> unused = session.submit(command, TIMEOUT).thenAccept(outcome -> {
            count.longestNanos = Math.max(count.longestNanos, cluster.time.now() - sentAt);
            if (outcome instanceof Outcome.Reply) {
                count.replies++;
                submit(session);
                return;
            }
            if (outcome instanceof Outcome.Refused) {
                cluster.invariantsOf(group).clients.refused(id);
            }
            count.failures++;
            cluster.time.after(PAUSE_AFTER_FAILURE_NANOS, null, Activity.WORKLOAD, () -> submit(session));
        });
    }
}
