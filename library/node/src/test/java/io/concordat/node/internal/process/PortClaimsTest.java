package io.concordat.node.internal.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PortClaimsTest {
    @Test
    void portsThatWereHandedOutAreNotForOthersAlthoughNothingListensOnThem() {
        int first = PortAllocator.freeRun(150);
        PortClaims another = new PortClaims();

        assertThat(another.claim(first, 1)).isFalse();
        assertThat(another.claim(first + 149, 1)).isFalse();
        assertThat(PortAllocator.freeRun(1)).isNotIn(first, first + 149);
    }
}
