package io.concordat.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import java.util.List;
import org.junit.jupiter.api.Test;

class StoreDigestTest {
    private static StoreDigest of(String... keysAndValues) {
        StoreDigest digest = new StoreDigest();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            digest.add(Bytes.utf8(keysAndValues[i]), Bytes.utf8(keysAndValues[i + 1]));
        }
        return digest;
    }

    @Test
    void equalSetsHaveEqualHashesWhateverTheirHistory() {
        StoreDigest changed = StoreDigest.decode(of("b", "2", "a", "old").encode());
        changed.remove(Bytes.utf8("a"), Bytes.utf8("old"));
        changed.add(Bytes.utf8("a"), Bytes.utf8("1"));
        assertThat(changed.hash()).isEqualTo(of("a", "1", "b", "2").hash());
    }

    @Test
    void similarSetsHaveOtherHashes() {
        List<Hash> hashes = List.of(
                of().hash(),
                of("", "").hash(),
                of("ab", "c").hash(),
                of("a", "bc").hash(),
                of("a", "1", "b", "2").hash(),
                of("a", "2", "b", "1").hash());
        assertThat(hashes).doesNotHaveDuplicates();
    }

    /** Stores keep it, and members of different releases compare it. The value was computed with OpenSSL. */
    @Test
    void theHashNeverChanges() {
        assertThat(of("key", "value").hash().toHex())
                .isEqualTo("bad14cb05467b34aed3db18b8d80ee1aeb9b163177e4652ba50619fae893ea13");
    }

    @Test
    void anEncodingOfAnotherLengthIsRefused() {
        assertThatThrownBy(() -> StoreDigest.decode(Bytes.EMPTY)).hasMessageContaining("2048 bytes");
    }
}
