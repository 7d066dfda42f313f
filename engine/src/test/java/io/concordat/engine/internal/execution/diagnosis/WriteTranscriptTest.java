package io.concordat.engine.internal.execution.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.internal.ReadableState.Decoder;
import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.execution.diagnosis.WriteComparison.Call;
import io.concordat.engine.internal.execution.diagnosis.WriteComparison.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class WriteTranscriptTest {
    private static final TypedMap LOTS = new TypedMap("lots", 1, Bytes::toUtf8, value -> "Lot " + value.toUtf8());

    private static List<String> writing(String... values) {
        List<String> lines = new ArrayList<>();
        WriteTranscript transcript = new WriteTranscript(true, lines::add);
        for (String value : values) {
            Map<Bytes, Write> writes = Map.of(
                    Bytes.utf8("/vase"), new Write(null, Bytes.utf8(value), LOTS),
                    Bytes.utf8("raw"), new Write(Bytes.EMPTY, null, null));
            Call call = new Call("index", lines.size() + 1, Bytes.EMPTY, 1);
            transcript.wrote(0, call, Bytes.utf8("bid"), new TreeMap<>(writes), Bytes.EMPTY);
        }
        return lines;
    }

    private static @Nullable String difference(Map<Integer, List<String>> lines) {
        WriteComparison comparison = new WriteComparison(Bytes::toUtf8, command -> Decoder.NONE);
        WriteTranscript.replay(new TreeMap<>(lines), comparison);
        return comparison.difference();
    }

    @Test
    void theEarliestDifferenceIsShownWithTheTextsOfBothMembers() {
        assertThat(difference(Map.of(1, writing("a", "b"), 2, writing("a", "c"), 3, writing("d", "b"))))
                .contains("index 1, bid: key 'vase' of map 'lots' is 'Lot a' on member 1, but 'Lot d' on member 3");
    }

    @Test
    void aLineThatACrashHasCutOffIsNoDifference() {
        String line = writing("a").get(0);
        for (int length = 0; length <= line.length(); length++) {
            assertThat(difference(Map.of(1, List.of(line), 2, List.of(line.substring(0, length)))))
                    .isNull();
        }
    }
}
