package io.concordat.jepsen.history;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A shell may append to a log in another encoding. Without those events, the history would be valid. */
class MixedEncodingsTest {
    private static final String WRITES = "0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :write 2\n0 :ok :write 2\n";

    private static void load(byte[] first, byte[] appended) throws Exception {
        HistoryFile.load(
                new SequenceInputStream(new ByteArrayInputStream(first), new ByteArrayInputStream(appended)),
                Duration.ofMinutes(5));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1 :invoke :read nil\n1 :ok :read 1\n", "1 :invoke :read nil\r\n1 :ok :read 10\r\n"})
    void appendedEventsAreNeverSkipped(String read) {
        assertThatThrownBy(() -> load(WRITES.repeat(600).getBytes(UTF_8), ("\ufeff" + read).getBytes(UTF_16LE)))
                .hasMessageContaining("line 2401 is not UTF-8");
        assertThatThrownBy(() -> load(("\ufeff" + WRITES).getBytes(UTF_16LE), read.getBytes(UTF_8)))
                .hasMessageContaining("ends in another encoding");
    }
}
