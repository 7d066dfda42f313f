package io.concordat.batch;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.config.Limits;
import java.util.List;
import org.junit.jupiter.api.Test;

class BundlePayloadTest {
    private final Bundle sent = Bundle.commands(
            new Bundle.Identity(zeros(16), 0, zeros(16), zeros(32)),
            1,
            List.of(Bytes.utf8("pay 30")),
            0,
            0,
            header -> Bytes.EMPTY);

    private static Bytes zeros(int length) {
        return Bytes.wrap(new byte[length]);
    }

    @Test
    void anUnchangedPayloadIsIntact() throws MalformedException {
        Bundle received = Bundle.decode(sent.encoded(), Limits.DEFAULTS);

        assertThat(received.digest()).isEqualTo(sent.digest());
        assertThat(received.payloadIntact()).isTrue();
    }

    @Test
    void aChangedPayloadIsFoundBeforeAndAfterTheDigestIsTaken() throws MalformedException {
        byte[] changed = sent.encoded().toArray();
        changed[changed.length - 1] = '9';
        Bundle received = Bundle.decode(Bytes.wrap(changed), Limits.DEFAULTS);

        assertThat(received.payloadIntact()).isFalse();
        assertThat(received.digest()).isEqualTo(sent.digest());
        assertThat(received.payloadIntact()).isFalse();
    }
}
