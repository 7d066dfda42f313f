package io.concordat.bytes;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class BytesTest {
    /** A machine may iterate over a hash map of such keys, and its old log must give the same results. */
    @Test
    void theHashCodeOfEverySliceIsThatOfItsArray() {
        byte[] array = new byte[24];
        new Random(1).nextBytes(array);
        for (int from = 0; from <= array.length; from++) {
            for (int to = from; to <= array.length; to++) {
                assertThat(Bytes.wrap(array, from, to - from).hashCode())
                        .isEqualTo(Arrays.hashCode(Arrays.copyOfRange(array, from, to)));
            }
        }
    }
}
