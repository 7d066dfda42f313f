package io.concordat.crypto;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecentHashesTest {
    @Test
    void itHasTheNewestHashesAndNoneThatWasNeverAdded() {
        List<Hash> all = IntStream.range(0, 110_000)
                .mapToObj(i -> Hash.of(Bytes.utf8("signature " + i)))
                .toList();
        RecentHashes recent = new RecentHashes();

        all.subList(0, 100_000).forEach(recent::add);

        assertThat(all.subList(97_000, 100_000)).allMatch(recent::contains);
        assertThat(all.subList(100_000, 110_000)).noneMatch(recent::contains);
        assertThat(all.stream().filter(recent::contains).count()).isBetween(32_000L, 32_768L);
    }
}
