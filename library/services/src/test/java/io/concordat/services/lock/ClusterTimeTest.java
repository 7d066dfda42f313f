package io.concordat.services.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class ClusterTimeTest {
    @Test
    void aDeadlineIsNeverTakenToBeLaterThanItIs() {
        Random random = new Random(7);
        for (int run = 0; run < 2_000; run++) {
            ClusterTimeEstimate time = new ClusterTimeEstimate(0.01);
            double rate = 0.991 + random.nextDouble() * 0.018;
            double local = random.nextInt(1_000_000);
            double cluster = random.nextInt(1_000_000);
            for (int i = 0; i < 20; i++) {
                // A command is sent, executed after a while at the cluster's time then, answered later still.
                long sent = (long) local;
                double way = random.nextInt(1_000_000);
                boolean leaderless = random.nextInt(5) == 0;
                local += way;
                cluster += leaderless ? 0 : way * rate;
                time.sample(sent, (long) cluster, 0);
                local += random.nextInt(1_000_000);
                double rest = local - sent - way;
                cluster += rest * rate;
                double left = random.nextInt(10_000_000);
                // Cluster time passes at most as fast as the leader's clock, which is at most 1 % faster than ours.
                double earliest = local + left / rate;
                assertThat((double) time.before((long) (cluster + left))).isLessThanOrEqualTo(earliest + 2);
            }
        }
    }

    @Test
    void F03_whatAByzantinePrimaryCanGainIsTakenOff() {
        ClusterTimeEstimate time = new ClusterTimeEstimate(0);
        time.sample(1_000, 70_000, 500);
        assertThat(time.before(80_000)).isEqualTo(10_500);
        assertThat(time.shortened(10_000, 500)).isEqualTo(9_500);
    }

    @Test
    void withoutAnAnswerNothingIsSafe() {
        assertThat(new ClusterTimeEstimate(0.01).before(Long.MAX_VALUE / 4)).isEqualTo(Long.MIN_VALUE);
    }
}
