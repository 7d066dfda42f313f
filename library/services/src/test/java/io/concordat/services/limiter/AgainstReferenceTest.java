package io.concordat.services.limiter;

import static io.concordat.services.limiter.LimiterWorld.MILLI;
import static io.concordat.services.limiter.LimiterWorld.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.services.limiter.LimiterWorld.Call;
import io.concordat.services.limiter.LimiterWorld.Client;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Local limiters beside a plain bucket that sees the same calls, over seeded limits, costs, clients and faults. */
@Tag("seeds")
class AgainstReferenceTest {
    private static final int SEEDS = Integer.getInteger("concordat.limiter.seeds", 9);
    private static final int CALLS = 3_000;
    /** Calls a second that the limit allows. */
    private static final long[] RATES = {10, 100, 1_000, 20_000};

    private static final long[] BURSTS = {1, 2, 3, 5, 10, 16, 20, 32, 64, 100, 1_000, 50_000};
    private static final long[] CLIENTS = {1, 2, 3, 10, 20, 50};
    /** Tokens that were reserved before a change may be spent until their reservation ends. */
    private static final long RESERVED_BEFORE = 1_500 * MILLI;

    /** Calls at random times and clients, and the changes of their limit. */
    private static final class Scenario {
        final SplittableRandom random;
        final RateLimit first;
        final LimiterWorld world;
        final List<Client> clients = new ArrayList<>();
        final TreeMap<Long, RateLimit> changes = new TreeMap<>();
        final long mostCost;
        final long end;

        /** {@code load}: the tokens asked for, as a part of the rate. */
        Scenario(long seed, int revision, double load) {
            random = new SplittableRandom(seed);
            long burst = pick(BURSTS);
            mostCost = Math.min(burst, pick(1, 1, 5, 20, burst));
            boolean rare = random.nextBoolean();
            double meanCost = rare ? 0.9 + (1 + mostCost) / 20.0 : (1 + mostCost) / 2.0;
            first = new RateLimit((long) (pick(RATES) * meanCost), SECOND, burst);
            world = new LimiterWorld(revision, first);
            long oneWay = pick(MILLI / 5, MILLI, 5 * MILLI, 40 * MILLI);
            for (long i = pick(CLIENTS); i > 0; i--) {
                clients.add(world.client(oneWay + random.nextLong(oneWay)));
            }
            double gap = meanCost * SECOND / first.rate() / load;
            long time = 0;
            for (int i = 0; i < CALLS; i++) {
                time += (long) (-gap * Math.log(1 - random.nextDouble()));
                Client client = clients.get(random.nextInt(clients.size()));
                long tokens = rare && random.nextInt(10) > 0 ? 1 : 1 + random.nextLong(mostCost);
                world.at(time, () -> {
                    if (!client.dead) {
                        client.call(tokens);
                    }
                });
            }
            end = time;
        }

        long pick(long... values) {
            return values[random.nextInt(values.length)];
        }

        void changeAt(long time, RateLimit limit) {
            world.at(time, () -> {
                world.store(limit);
                changes.put(world.now, limit);
            });
        }

        void addFault() {
            long from = random.nextLong(end);
            long until = from + pick(20 * MILLI, 700 * MILLI, 2_500 * MILLI, 8 * SECOND);
            Client client = clients.get(random.nextInt(clients.size()));
            switch (random.nextInt(7)) {
                case 0, 1 -> during(from, until, () -> client.cutOff = true, () -> client.cutOff = false);
                case 2, 3 -> during(from, until, () -> client.losesAnswers = true, () -> client.losesAnswers = false);
                case 4 -> during(from, until, () -> world.quorum = false, () -> world.quorum = true);
                case 5 -> world.at(from, () -> client.dead = true);
                default -> world.at(from, client::close);
            }
        }

        private void during(long from, long until, Runnable begin, Runnable heal) {
            world.at(from, begin);
            world.at(until, heal);
        }

        void run() {
            world.runUntil(end + 2 * SECOND);
        }

        /** How many of {@code calls} a plain bucket refuses, when each reaches it at {@code time}. */
        long refusedByReference(List<Call> calls, ToLongFunction<Call> time) {
            ReferenceBucket reference = new ReferenceBucket(first);
            TreeMap<Long, RateLimit> later = new TreeMap<>(changes);
            long refused = 0;
            for (Call call :
                    calls.stream().sorted(Comparator.comparingLong(time)).toList()) {
                long at = time.applyAsLong(call);
                while (!later.isEmpty() && later.firstKey() <= at) {
                    Map.Entry<Long, RateLimit> change = later.pollFirstEntry();
                    reference.change(change.getValue(), change.getKey());
                }
                refused += reference.take(call.cost, at) ? 0 : 1;
            }
            return refused;
        }

        /** A plain bucket admits every call that was admitted, so no period has seen more than the limit. */
        void assertNeverAboveTheLimit(long seed) {
            List<Call> admitted = world.calls.stream()
                    .filter(call -> call.verdict == Verdict.ADMITTED)
                    .filter(call -> {
                        Long change = changes.floorKey(call.effective);
                        return !call.local || change == null || call.effective - change > RESERVED_BEFORE;
                    })
                    .toList();
            assertThat(refusedByReference(admitted, call -> call.effective))
                    .as("calls above the limit; seed %d, %s", seed, this)
                    .isZero();
        }

        double refusedBeyondReference() {
            long refused = world.calls.stream()
                    .filter(call -> call.verdict != Verdict.ADMITTED)
                    .count();
            return (refused - refusedByReference(world.calls, call -> call.arrives)) / (double) CALLS;
        }

        @Override
        public String toString() {
            return first + ", " + clients.size() + " clients, costs up to " + mostCost + ", changes " + changes;
        }
    }

    @Test
    void atHalfOfTheLimitAtMostOnePercentMoreIsRefused() {
        double worst = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            Scenario scenario = new Scenario(seed, 3, 0.5);
            if (seed % 3 == 0) {
                RateLimit first = scenario.first;
                long burst = Math.max(scenario.mostCost, scenario.pick(first.burst() / 2, 2 * first.burst()));
                scenario.changeAt(scenario.end / 2, new RateLimit(2 * first.rate(), SECOND, burst));
            }
            scenario.run();
            scenario.assertNeverAboveTheLimit(seed);
            double more = scenario.refusedBeyondReference();
            assertThat(more).as("seed %d, %s", seed, scenario).isLessThanOrEqualTo(0.01);
            worst = Math.max(worst, more);
        }
        System.out.println("{\"seeds\":" + SEEDS + ",\"mostRefusedBeyondReference\":" + worst + "}");
    }

    @Test
    void noLoadChangeOrFaultAdmitsMoreThanTheLimit() {
        long local = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            Scenario scenario = new Scenario(seed, 3, seed % 2 == 0 ? 3 : 0.9);
            for (int i = 0; i < 6; i++) {
                scenario.addFault();
            }
            for (long i = seed % 4; i > 0; i--) {
                RateLimit next = new RateLimit(scenario.pick(RATES), SECOND, scenario.pick(BURSTS));
                scenario.changeAt(scenario.random.nextLong(scenario.end), next);
            }
            scenario.run();
            scenario.assertNeverAboveTheLimit(seed);
            assertThat(scenario.world.calls.stream()
                            .filter(call -> call.verdict == null)
                            .count())
                    .as("calls without an answer; seed %d", seed)
                    .isZero();
            local += scenario.world.calls.stream()
                    .filter(call -> call.local && call.verdict == Verdict.ADMITTED)
                    .count();
        }
        assertThat(local).as("calls admitted from reserved tokens").isGreaterThan(100L * SEEDS);
    }

    @Test
    void aGroupOfTheSecondRevisionIsServedWithinItsLimit() {
        for (long seed = 0; seed < SEEDS / 3; seed++) {
            Scenario scenario = new Scenario(seed, 2, seed % 2 == 0 ? 3 : 0.5);
            for (int i = 0; i < 3 && seed % 2 == 0; i++) {
                scenario.addFault();
            }
            if (seed % 3 == 0) {
                scenario.world.at(scenario.end / 2, () -> scenario.world.group.revision = 3);
            }
            scenario.run();
            scenario.assertNeverAboveTheLimit(seed);
            if (seed % 2 == 1) {
                // Its reservations share no bound, so it refuses more than revision 3.
                assertThat(scenario.refusedBeyondReference())
                        .as("seed %d, %s", seed, scenario)
                        .isLessThan(0.25);
            }
        }
    }
}
