package io.concordat.jepsen.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.jepsen.cluster.LinkConditions;
import io.concordat.jepsen.cluster.TestedCluster;
import io.concordat.jepsen.nemesis.FaultScheduler.FaultSpan;
import io.concordat.jepsen.nemesis.Nemeses.Selection;
import io.concordat.jepsen.nemesis.Nemesis.Fault;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When faults begin and end, with faults that do nothing to a cluster that does not run. */
@Tag("slow")
class FaultSchedulerTest {
    private static final Duration TIME = Duration.ofSeconds(1);

    @TempDir
    private Path directory;

    /** By nemesis: how long its first fault lasted. */
    private final Map<String, Duration> lasted = new TreeMap<>();

    private final Map<String, FaultSpan> first = new TreeMap<>();
    private final List<FaultSpan> all = new ArrayList<>();
    private Duration time = TIME;
    private Duration outage = Duration.ZERO;
    private long now;
    private Runnable timePassed = () -> {};

    private final SchedulerClock clock = new SchedulerClock() {
        @Override
        public long nanos() {
            return now;
        }

        @Override
        public boolean await(CountDownLatch stop, long nanos) {
            now += Math.max(0, nanos);
            timePassed.run();
            return false;
        }
    };

    @Test
    void J2_aFaultWithAQuorumLastsUntilAnOperationIsAnswered() throws IOException, InterruptedException {
        outage = TIME;
        run(true, taking("kill"));
        assertThat(lasted.get("kill")).isGreaterThanOrEqualTo(outage);
    }

    @Test
    void J2_eachNamedFaultHasItsFirstTurnWithAQuorum() throws IOException, InterruptedException {
        run(true, taking("kill"), taking("pause"));
        assertThat(first.values()).hasSize(2).allMatch(FaultSpan::quorum);
    }

    /** Faults share one thread: on a slow machine the start of a node can take the rest of a short run. */
    @Test
    void aNamedFaultStrikesAlthoughAnotherOneTookTheWholeTime() throws IOException, InterruptedException {
        run(true, slow("one"), slow("other"));
        assertThat(lasted).containsOnlyKeys("one", "other");
        assertThat(Collections.max(lasted.values()))
                .as("the one that had no turn is not cut short")
                .isGreaterThanOrEqualTo(TIME.dividedBy(4));
    }

    @Test
    void aRunDoesNotWaitForEverForAFaultThatNeverFindsATarget() throws IOException, InterruptedException {
        run(true, Nemesis.of("never", "", (context, target) -> Optional.empty()));
        assertThat(lasted).isEmpty();
        assertThat(Duration.ofNanos(now)).isBetween(TIME, TIME.multipliedBy(3));
    }

    @Test
    void faultsThatWereNotNamedDoNotMakeTheRunLonger() throws IOException, InterruptedException {
        run(false, slow("one"), slow("other"));
        assertThat(lasted).hasSize(1);
    }

    @Test
    void eachNamedFaultFirstStrikesAloneAndNoneHidesAPartition() throws IOException, InterruptedException {
        time = Duration.ofMinutes(10);
        Nemesis harmless = Nemesis.of("harmless", "", (context, target) -> Optional.of(new Fault("none", () -> {})));
        run(true, taking("kill"), harmless, LinkFaults.partition());
        assertThat(first.values()).hasSize(3).allMatch(fault -> during(fault).isEmpty());
        assertThat(all)
                .filteredOn(fault -> fault.nemesis().equals("partition"))
                .hasSizeGreaterThan(10)
                .anyMatch(partition -> !during(partition).isEmpty())
                .allSatisfy(partition -> assertThat(during(partition))
                        .noneMatch(other -> partition.target().startsWith(other.target())));
    }

    @Test
    void aNamedFaultThatMakesChangesLastsUntilOneHasTakenEffect() throws IOException, InterruptedException {
        CompletableFuture<Boolean> changed = new CompletableFuture<>();
        CompletableFuture<Boolean> continued = new CompletableFuture<>();
        timePassed = () -> {
            if (now > TIME.multipliedBy(10).toNanos()) {
                changed.complete(true);
                continued.join();
            }
        };
        try {
            run(true, changing(changed::join, () -> continued.complete(true)));
        } finally {
            changed.complete(false);
        }
        assertThat(first.get("changes").signs()).isPositive();
        assertThat(lasted.get("changes")).isLessThan(TIME.multipliedBy(11));
    }

    @Test
    void aRunDoesNotWaitForEverForAChange() throws IOException, InterruptedException {
        run(true, changing(() -> false));
        assertThat(first.get("changes").signs()).isZero();
        assertThat(lasted.get("changes")).isLessThan(Duration.ofMinutes(1));
    }

    private static Nemesis changing(ChangeSeries.Step... steps) {
        return Nemesis.of(
                "changes",
                "",
                (context, target) -> Optional.of(context.series("changes").begin(target, () -> List.of(steps))));
    }

    private List<FaultSpan> during(FaultSpan fault) {
        return all.stream()
                .filter(other -> !other.equals(fault) && other.from() < fault.to() && fault.from() < other.to())
                .toList();
    }

    private static Nemesis taking(String name) {
        return Nemesis.of(name, "", (context, target) -> {
            List<Integer> nodes = context.take(target);
            return nodes.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new Fault(NemesisContext.names(nodes), () -> context.release(nodes)));
        });
    }

    private Nemesis slow(String name) {
        return Nemesis.of(name, "", (context, target) -> {
            now += TIME.toNanos();
            return Optional.of(new Fault(name, () -> {}));
        });
    }

    private void run(boolean named, Nemesis... nemeses) throws IOException, InterruptedException {
        TestedCluster.Layout layout = new TestedCluster.Layout(
                "raft", 3, 20_000, 0, 1, "", Map.of(), TestedCluster.Addresses.LOOPBACK, LinkConditions.GOOD);
        FaultScheduler.Listener listener = new FaultScheduler.Listener() {
            @Override
            public long now() {
                return now;
            }

            @Override
            public boolean answeredSince(long nanos) {
                return now() - nanos >= outage.toNanos();
            }

            @Override
            public void struck(String nemesis, String target) {}

            @Override
            public void healed(FaultSpan fault) {
                all.add(fault);
                first.putIfAbsent(fault.nemesis(), fault);
                lasted.putIfAbsent(fault.nemesis(), Duration.ofNanos(fault.healing() - fault.injected()));
            }
        };
        try (TestedCluster cluster =
                        TestedCluster.make(directory.resolve("cluster"), layout, (node, process) -> {}, null);
                FaultTools tools = new FaultTools(directory, Set.of(), 3, 20_000)) {
            NemesisContext context = new NemesisContext(cluster, new Random(1), tools, new NoClients());
            List<Selection> chosen = Arrays.stream(nemeses)
                    .map(nemesis -> new Selection(nemesis, "one", named))
                    .toList();
            new FaultScheduler(context, chosen, 1, listener, clock).run(time);
        }
    }

    private static final class NoClients implements NemesisContext.Clients {
        @Override
        public int count() {
            return 0;
        }

        @Override
        public void crash(int client) {}

        @Override
        public void pause(int client, Duration time) {}
    }
}
