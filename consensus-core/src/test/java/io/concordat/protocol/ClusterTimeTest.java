package io.concordat.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Bounds what a Byzantine leader can do to cluster time. Of four replicas the leader and two others decide. */
class ClusterTimeTest {
    private static final long SECOND = 1_000_000_000L;

    /** A decided batch: its time, when the first correct replica received it, and when it was decided. */
    private record Decided(long nanos, long received, long at) {}

    @Test
    void tenHandoversGainNoTime() {
        long agreed = 1_000_000_000;
        long now = 0;
        for (int epoch = 0; epoch < 10; epoch++) {
            ClusterTime next = new ClusterTime(agreed, now);
            next.continued(now);
            now += 20_000_000;
            agreed = next.limit(now);
        }
        assertThat(agreed - 1_000_000_000).isBetween(now, now + now / 100);
    }

    @Test
    void F03_clusterTimeAdvancesByAtMostOneSurplusBetweenAnyTwoBatches() {
        Random random = new Random(3);
        for (int run = 0; run < 300; run++) {
            List<Decided> all = race(random);
            for (int b = 1; b < all.size(); b++) {
                for (int a = 0; a < b; a++) {
                    long passed = all.get(b).at() - all.get(a).received();
                    assertThat(all.get(b).nanos() - all.get(a).nanos())
                            .isLessThanOrEqualTo(passed + passed / 128 + ClusterTime.SURPLUS_NANOS + 1_000);
                }
            }
        }
    }

    @Test
    void aPrimaryNeverProposesATimeBeforeTheAgreedOne() {
        ClusterTime primary = new ClusterTime(SECOND, 0);
        primary.acceptable(9 * SECOND, 0);
        primary.agreed(5 * SECOND, 0);
        assertThat(primary.at(SECOND)).isEqualTo(6 * SECOND);
        primary.acceptable(2 * SECOND, 0);

        assertThat(primary.at(0)).isEqualTo(5 * SECOND);
    }

    /**
     * The leader proposes the latest time that two of the three others accept, or nothing. The third receives only the
     * decision.
     */
    private static List<Decided> race(Random random) {
        List<ClusterTime> honest = List.of(new ClusterTime(1, 0), new ClusterTime(1, 0), new ClusterTime(1, 0));
        List<Decided> decided = new ArrayList<>();
        long now = 0;
        for (int slot = 0; slot < 60; slot++) {
            now += random.nextInt(4) == 0 ? random.nextInt(2_000_000_000) : random.nextInt(1_000_000);
            int left = random.nextInt(3);
            ClusterTime one = honest.get((left + 1) % 3);
            ClusterTime two = honest.get((left + 2) % 3);
            long received = now;
            now += random.nextInt(4) == 0 ? random.nextInt(1_000_000_000) : 0;
            long agreed = Math.max(one.agreed(), two.agreed());
            long latest = Math.min(one.limit(received), two.limit(now));
            long nanos = random.nextInt(4) == 0 ? agreed : latest;
            if (nanos < agreed) {
                continue;
            }
            one.accepted(nanos, received);
            two.accepted(nanos, now);
            decided.add(new Decided(nanos, received, now));
            one.agreed(nanos, now);
            two.agreed(nanos, now);
            now += random.nextInt(10_000_000);
            honest.get(left).agreed(nanos, now);
            if (random.nextInt(10) == 0) {
                long view = now;
                honest.forEach(replica -> replica.begin(view));
            }
        }
        return decided;
    }

    @Test
    void aReplicaThatMissedVotesAddsNoSurplus() {
        ClusterTime time = new ClusterTime(SECOND, 0);
        time.agreed(100 * SECOND, SECOND);
        assertThat(time.limit(SECOND)).isEqualTo(100 * SECOND);
        assertThat(time.limit(129 * SECOND)).isEqualTo(229 * SECOND);
    }

    @Test
    void aSlowLeaderDoesNotLowerTheExpectedTime() {
        ClusterTime time = new ClusterTime(SECOND, 0);
        for (int second = 1; second <= 128; second++) {
            time.agreed(SECOND, second * SECOND);
        }
        assertThat(time.expected(128 * SECOND)).isEqualTo(128 * SECOND);
    }
}
