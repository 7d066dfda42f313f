package io.concordat.etcd.internal.calls;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.etcd.internal.legacy.CrcOfKeys;
import java.util.zip.Checksum;
import org.junit.jupiter.api.Test;

class KeysHashTest {
    @Test
    void fromRevisionFiveValuesWithOneCrcHaveDifferentHashes() {
        assertThat(hash(4, "edknxurb")).isEqualTo(hash(4, "vrsvxkqp"));
        assertThat(hash(5, "edknxurb")).isNotEqualTo(hash(5, "vrsvxkqp"));
    }

    private static long hash(int revision, String value) {
        Checksum sum = CrcOfKeys.orPresent(revision, new KeysHash());
        sum.update(value.getBytes(UTF_8));
        return sum.getValue();
    }
}
