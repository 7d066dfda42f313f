package io.concordat.transport.internal;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.MalformedException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QueryFramesTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 1, Integer.MAX_VALUE, -1})
    void aSharedReplyWithoutAnswersIsMalformedWhateverItsCount(int count) {
        assertThatThrownBy(
                        () -> QueryFrames.answers(new ByteWriter(4).u32(count).toBytes()))
                .isInstanceOf(MalformedException.class);
    }
}
