package io.concordat.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.internal.OldRevisionCall;
import io.concordat.bytes.Bytes;
import java.math.BigDecimal;
import java.math.BigInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BigNumberFloatsTest {
    private static final Bytes TWO_AS_FLOAT = Bytes.fromHex("fb4000000000000000");

    @ParameterizedTest
    @ValueSource(classes = {BigDecimal.class, BigInteger.class})
    void aFloatIsReadOnlyForALogThatHasAcceptedIt(Class<? extends Number> type) throws Exception {
        RecordCodec<? extends Number> codec = RecordCodec.of(type);

        assertThatThrownBy(() -> codec.decode(TWO_AS_FLOAT)).hasMessageContaining("a big number is given as a float");
        assertThat(new OldRevisionCall(9, what -> {})
                        .run(() -> codec.decode(TWO_AS_FLOAT))
                        .intValue())
                .isEqualTo(2);
    }
}
