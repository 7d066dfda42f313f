package io.concordat.engine.internal.replica.idle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.batch.GroupContext;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.config.Limits;
import io.concordat.protocol.Message.Codec.Input;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SharedHeartbeatTest {
    private static Input input(int kind, Bytes body, Bytes payload) {
        GroupContext context = new GroupContext(Bytes.wrap(new byte[16]), SharedHeartbeat.GROUP, 0);
        return new Input(context, kind, 0, 0, body, payload, Limits.DEFAULTS);
    }

    @Test
    void statesAndDigestsArriveAsSent() throws MalformedException {
        SharedHeartbeat sent = new SharedHeartbeat(-2, Long.MIN_VALUE, new TreeMap<>(Map.of(1, -7L, 999, 5L)));

        assertThat(SharedHeartbeat.decode(
                        input(sent.kind(), sent.body(), sent.payload().get(0))))
                .isEqualTo(sent);
    }

    @ParameterizedTest
    @CsvSource({"2, 16, 0", "1, 15, 0", "1, 17, 0", "1, 16, 13", "1, 16, 196620"})
    void anotherKindAWrongLengthAndTooManyStatesAreRefused(int kind, int body, int payload) {
        Input wrong = input(kind, Bytes.wrap(new byte[body]), Bytes.wrap(new byte[payload]));

        assertThatThrownBy(() -> SharedHeartbeat.decode(wrong)).isInstanceOf(MalformedException.class);
    }
}
