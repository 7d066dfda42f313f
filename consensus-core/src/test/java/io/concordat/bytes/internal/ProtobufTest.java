package io.concordat.bytes.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.crypto.wire.EnvelopeWire.SignedHeader;
import org.junit.jupiter.api.Test;

/** Unknown fields take no memory. */
class ProtobufTest {
    private static final Bytes NESTED_GROUPS = Bytes.fromHex(("1b".repeat(50) + "1c".repeat(50)).repeat(10));

    @Test
    void unknownFieldsAreDiscarded() throws Exception {
        assertThat(Protobuf.decode(SignedHeader.parser(), NESTED_GROUPS).getSerializedSize())
                .isZero();
    }

    @Test
    void unknownFieldsAreNotCanonical() {
        assertThatThrownBy(() -> Protobuf.decodeCanonical(SignedHeader.parser(), NESTED_GROUPS))
                .isInstanceOf(MalformedException.class);
    }

    @Test
    void deepNestingDoesNotOverflowTheStack() {
        assertThatThrownBy(() -> Protobuf.decode(SignedHeader.parser(), Bytes.fromHex("1b".repeat(100_000))))
                .isInstanceOf(MalformedException.class);
    }
}
