package io.concordat.node.internal.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HugePagesTest {
    @Test
    void theJvmIsAskedForHugePagesOnlyIfTheKernelOffersThem() {
        assertThat(HugePages.optionsFor("always [madvise] never")).containsExactly("-XX:+UseTransparentHugePages");
        assertThat(HugePages.optionsFor("always madvise [never]")).isEmpty();
    }
}
