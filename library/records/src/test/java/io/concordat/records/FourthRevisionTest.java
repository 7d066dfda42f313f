package io.concordat.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.internal.OldRevisionCall;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import java.math.BigInteger;
import org.junit.jupiter.api.Test;

/** With the jars that a program gets by default, irregular bytes keep the verdicts of release 0.4. */
class FourthRevisionTest {
    record Payment(String a, BigInteger b) {}

    @Test
    void latinOneIsRefused() {
        assertThatThrownBy(() -> decode("a1616164f16f206e")).isInstanceOf(MalformedException.class);
    }

    @Test
    void theFirstBitOfABigNumberIsNoSign() throws MalformedException {
        assertThat(decode("a16162c24180").b()).isEqualTo(128);
    }

    private static Payment decode(String hex) throws MalformedException {
        return new OldRevisionCall(4, irregular -> {})
                .run(() -> RecordCodec.of(Payment.class).decode(Bytes.fromHex(hex)));
    }
}
