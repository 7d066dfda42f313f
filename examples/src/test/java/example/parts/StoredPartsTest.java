package example.parts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import example.parts.Orders.Place;
import example.parts.Orders.Sent;
import io.concordat.api.KeyRange;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Members of different releases execute one log, so the sample must never change. Its first line is a digest of the
 * states after all commands of {@link #history}, and the others are the entries of the last state.
 */
class StoredPartsTest {
    private static final Path SAMPLE = Path.of("src/test/resources/parts-0.10.txt");
    private static final Place LAST = new Place("last", 3);

    /** Has repeats, reused ids, pauses, a full state, an upgrade and a restore. */
    static List<String> history() throws MalformedException {
        DirectCalls calls = new DirectCalls();
        Random random = new Random(1);
        Hash states = Hash.ZERO;
        for (int i = 0; i < 1_500; i++) {
            calls.now += Orders.RETENTION.toNanos() / (i % 130 == 0 ? 1 : i < 1_400 ? 100 : 20);
            calls.caller = List.of("shop", "member-a", "member-b").get(random.nextInt(3));
            calls.limit = i > 500 && i < 1_000 ? 9_000 : Long.MAX_VALUE;
            calls.floor = i > 1_490 ? 1L << 50 : 0;
            if (i == 1_485) {
                calls.activate(new Orders("2", Orders.RETENTION));
            }
            int size = i % 130 == 0 ? 5_000 : random.nextInt(2);
            calls.submit(i % 20 == 1 ? new Sent(i) : new Place("id" + random.nextInt(150), size));
            states = Hash.of(states.bytes(), Bytes.utf8(String.join("\n", entries(calls))));
        }
        calls.caller = "shop";
        calls.submit(LAST);
        return Stream.concat(Stream.of(states.toHex()), entries(calls).stream()).toList();
    }

    static List<String> entries(DirectCalls calls) {
        List<String> lines = new ArrayList<>();
        calls.state.scan(KeyRange.all(), (key, value) -> lines.add(key.toHex() + " " + value.toHex()));
        return lines;
    }

    @Test
    void theSameCommandsStoreAndRemoveTheSameBytes() throws Exception {
        assertThat(history()).isEqualTo(Files.readAllLines(SAMPLE));
    }

    @Test
    void theSampleAnswersItsRepeatsAndContinuesItsNumbers() throws Exception {
        DirectCalls calls = new DirectCalls();
        Files.readAllLines(SAMPLE).stream()
                .skip(1)
                .map(line -> line.split(" ", 2))
                .forEach(entry -> calls.state.put(Bytes.fromHex(entry[0]), Bytes.fromHex(entry[1])));
        calls.activate(new Orders("2", Orders.RETENTION));
        long number = calls.machine.unsent().lastKey();

        long next = calls.submit(new Place("new", 2)).count();

        assertThat(calls.submit(LAST).count()).isEqualTo(next - 1);
        assertThat(calls.machine.unsent().tailMap(number)).isEqualTo(Map.of(number, "xxx", number + 1, "xx"));
    }

    @Test
    void pagesAndMessagesKeepTheirLimits() throws Exception {
        DirectCalls calls = new DirectCalls();
        for (int i = 1; i <= 1_303; i++) {
            calls.submit(new Place("id" + i, i <= 1_300 ? 1 : i <= 1_302 ? 64 << 10 : 128 << 10));
        }
        assertThat(calls.machine.unsent()).hasSize(1_024).containsKeys(1L, 1_024L);
        calls.submit(new Sent(1_299));
        assertThat(calls.machine.unsent()).containsOnlyKeys(1_300L, 1_301L);
        calls.submit(new Sent(1_300));
        assertThat(calls.machine.unsent()).containsOnlyKeys(1_301L, 1_302L);
        calls.submit(new Sent(1_302));
        assertThat(calls.machine.unsent()).containsOnlyKeys(1_303L);
        assertThatThrownBy(() -> calls.submit(new Place("large", (128 << 10) + 1)))
                .hasMessageContaining("at most 131072 bytes");
    }
}
