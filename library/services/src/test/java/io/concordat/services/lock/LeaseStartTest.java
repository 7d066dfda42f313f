package io.concordat.services.lock;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.protocol.ClusterTime;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LeaseStartTest {
    private static final double SLEW = ClusterTime.SLEW_PPM / 1e6;

    @Test
    void aLeaseEndsFirstAtItsHolderHoweverTheClocksAreSlewed() {
        Random random = new Random(7);
        for (int run = 0; run < 2_000; run++) {
            double holder = 1 + SLEW * (random.nextInt(5) - 2) / 2;
            double members = (1 + SLEW * (random.nextInt(5) - 2) / 2) * (1 + 1.0 / 128);
            long surplus = random.nextBoolean() ? ClusterTime.SURPLUS_NANOS : 0;
            long lease = surplus + random.nextLong(20_000_000_000L);
            long sent = random.nextInt();

            long claimed = new LeaseStart(sent, LockOptions.DEFAULTS.drift(), () -> surplus).plus(lease) - sent;

            assertThat(claimed / holder).isLessThanOrEqualTo((lease - surplus) / members);
        }
    }

    @Test
    void F03_whatAByzantinePrimaryCanGainIsTakenOff() {
        assertThat(new LeaseStart(1_000, 0, () -> 500).plus(10_000)).isEqualTo(10_500);
    }
}
