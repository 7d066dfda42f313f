package io.concordat.engine.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FastHashTest {
    /** The expected values are those of libxxhash 0.8.1. */
    @Test
    void itIsXxh64ForAllLengths() {
        byte[] data = new byte[300];
        for (int i = 0; i < data.length; i++) {
            data[i] = (byte) (i * 37);
        }
        long chained = 0;
        for (int length = 0; length < 200; length++) {
            chained = FastHash.of(Bytes.wrap(data, 3, length), chained);
        }

        assertThat(FastHash.of(Bytes.EMPTY, 0)).isEqualTo(0xef46db3751d8e999L);
        assertThat(chained).isEqualTo(0x198f184acee38134L);
    }

    @Test
    void aStreamDependsOnItsBytesAndNotOnTheSizesOfItsWrites() {
        byte[] data = new byte[10_000];
        new Random(1).nextBytes(data);
        StreamHash whole = new StreamHash();
        StreamHash single = new StreamHash();
        whole.update(data);
        for (byte each : data) {
            single.update(each);
        }
        assertThat(single.getValue()).isEqualTo(whole.getValue());

        data[0]++;
        whole.reset();
        whole.update(data);
        assertThat(single.getValue()).isNotEqualTo(whole.getValue());
    }
}
