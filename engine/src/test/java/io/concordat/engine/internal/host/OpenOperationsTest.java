package io.concordat.engine.internal.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OpenOperationsTest {
    @Test
    void oneKeyCannotTakeThePlacesOfAnother() {
        OpenOperations open = new OpenOperations();
        Bytes hostile = Bytes.utf8("hostile");
        assertThat(IntStream.range(0, 100)
                        .filter(attempt -> open.begin(hostile))
                        .count())
                .isEqualTo(OpenOperations.COMMON);
        Bytes other = Bytes.utf8("other");
        assertThat(List.of(open.begin(other), open.begin(other), open.begin(other)))
                .containsExactly(true, true, false);
        open.end(other);
        assertThat(open.begin(hostile)).isFalse();
        assertThat(open.begin(other)).isTrue();
    }
}
