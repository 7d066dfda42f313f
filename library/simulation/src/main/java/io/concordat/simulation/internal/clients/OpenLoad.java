package io.concordat.simulation.internal.clients;

import io.concordat.api.Outcome;
import io.concordat.runtime.HostRuntime.RandomSource;
import io.concordat.simulation.internal.cluster.SimulatedCluster;
import io.concordat.simulation.internal.cpu.Load;
import io.concordat.simulation.internal.invariants.ClientInvariants;
import io.concordat.simulation.internal.time.VirtualTime;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Commands that arrive at half of the cluster's capacity, whether or not earlier ones were answered. The capacity is
 * measured first, so the load fits any protocol, state machine and distance.
 */
public final class OpenLoad {
    public static final long TIMEOUT_NANOS = 5_000_000_000L;

    private static final long MILLI = 1_000_000;
    private static final long LONGEST_START_NANOS = 60_000 * MILLI;
    private static final long MEASURING_NANOS = 1_000 * MILLI;

    /** While the capacity is measured, for each client. */
    private static final int IN_FLIGHT = 4;

    private static final long LONGEST_GAP_NANOS = 100 * MILLI;
    private static final int LEAST_PADDING = 8 << 10;
    private static final int MOST_PADDING = (200 << 10) / Load.SCALE;

    private final SimulatedCluster cluster;
    private final VirtualTime time;
    private final Load load;
    private final RandomSource random;
    private final List<SimulatedClient> clients;
    private Sample sample = new Sample();
    private boolean measuring = true;
    private boolean stopped;

    /** The commands that were submitted in some period. */
    public static final class Sample {
        public long submitted;
        public long served;
        public long ended;
    }

    public OpenLoad(SimulatedCluster cluster, Load load, SimulatedClient.Tally tally) {
        this.cluster = cluster;
        this.time = cluster.time;
        this.load = load;
        this.random = cluster.random.split();
        this.clients = IntStream.range(0, Load.CLIENTS)
                .mapToObj(number -> SimulatedClient.ofLoad(cluster, number, number % load.groups(), tally))
                .toList();
    }

    /** Lets time pass until the capacity is known. */
    public void begin() {
        boolean[] served = new boolean[clients.size()];
        for (int i = 0; i < clients.size(); i++) {
            int number = i;
            clients.get(i).start();
            for (int command = 0; command < IN_FLIGHT; command++) {
                submitInTurn(clients.get(i), () -> served[number] = true);
            }
        }
        while (!IntStream.range(0, served.length).allMatch(number -> served[number])
                && time.now() < LONGEST_START_NANOS
                && !cluster.invariants.checks.broken()) {
            time.runUntil(time.now() + 50 * MILLI);
        }
        Sample measured = newSample();
        time.runUntil(time.now() + MEASURING_NANOS);
        measuring = false;
        long gap = Math.min(LONGEST_GAP_NANOS, 2 * MEASURING_NANOS / Math.max(1, measured.served));
        cluster.tracer.line(0, "load", load + " cores=" + cluster.plan.cores + " perSecond=" + 1_000 * MILLI / gap);
        submitEvery(gap);
    }

    /** Counts the commands from now until the next call. */
    public Sample newSample() {
        sample = new Sample();
        return sample;
    }

    public void stop() {
        stopped = true;
        clients.forEach(SimulatedClient::closeSession);
    }

    private void submitInTurn(SimulatedClient client, Runnable served) {
        if (measuring) {
            submit(client, outcome -> {
                boolean executed = ClientInvariants.executed(outcome);
                if (executed) {
                    served.run();
                }
                time.after(executed ? 0 : 50 * MILLI, null, Activity.WORKLOAD, () -> submitInTurn(client, served));
            });
        }
    }

    private void submitEvery(long gap) {
        time.after(1 + random.nextLong(2 * gap), null, Activity.WORKLOAD, () -> {
            if (!stopped) {
                submitEvery(gap);
                submit(clients.get(random.below(clients.size())), outcome -> {});
            }
        });
    }

    private void submit(SimulatedClient client, Consumer<Outcome> then) {
        Sample own = sample;
        own.submitted++;
        int padding = random.chance(load.largeShare()) ? (int) random.between(LEAST_PADDING, MOST_PADDING) : 0;
        client.write(padding, TIMEOUT_NANOS, outcome -> {
            own.ended++;
            own.served += ClientInvariants.executed(outcome) ? 1 : 0;
            then.accept(outcome);
        });
    }
}
