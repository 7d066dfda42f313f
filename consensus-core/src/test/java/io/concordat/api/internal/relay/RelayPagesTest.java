package io.concordat.api.internal.relay;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RelayPagesTest {
    @Test
    void pagesAreSmallWhileManyRelaysHoldOne() {
        RelayPages pages = new RelayPages(16 << 20);
        int[] sizes =
                IntStream.range(0, 200).map(relay -> pages.begin(16 << 20)).toArray();
        assertThat(sizes).startsWith(8 << 20).endsWith(RelayPages.SMALLEST);
        assertThat(IntStream.of(sizes).asLongStream().sum()).isLessThan(100 << 20);

        IntStream.range(0, 200).forEach(relay -> pages.end());
        assertThat(pages.begin(16 << 20)).isEqualTo(8 << 20);
    }
}
