package io.concordat.change.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.config.Limits;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FrameLimitsTest {
    private static final Limits LARGE_ENTRIES = Limits.DEFAULTS.with(Map.of("batchBytes", 8 << 20));

    @Test
    void aSingleMemberNeedsRoomForThePiecesOfABackup() {
        Limits small = Limits.DEFAULTS.with(Map.of("connectionOutboundBytes", 512 << 10));

        assertThat(FrameLimits.of(small, 1).violation()).contains("a piece of a snapshot");
    }

    @Test
    void entriesMustFitFromTheSecondMemberOn() {
        FrameLimits alone = FrameLimits.of(LARGE_ENTRIES, 1);

        assertThat(alone.violation()).isNull();
        assertThat(FrameLimits.of(LARGE_ENTRIES, 2).violationAfter(alone)).contains("limits.batch-bytes");
    }

    @Test
    void aClusterKeepsTheValuesThatItHas() {
        assertThat(FrameLimits.of(LARGE_ENTRIES, 4).violationAfter(FrameLimits.of(LARGE_ENTRIES, 3)))
                .isNull();
    }
}
