package io.concordat.cli.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Codec;
import io.concordat.api.DateTimers;
import io.concordat.api.StateMap;
import io.concordat.api.StateTimers;
import io.concordat.bytes.Bytes;
import io.concordat.cli.JsonText;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.node.internal.json.Json;
import io.concordat.records.RecordCodec;
import io.concordat.services.Services;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ShownBytesTest {
    private static final ShownMessages SERVICES = new ShownMessages(ShownMessages.BUILT_IN);

    public sealed interface Request {}

    public record Pay(String to, BigDecimal amount, double share, List<Long> items) implements Request {}

    @Test
    void aRecordIsJsonWithExactNumbers() {
        Bytes pay =
                RecordCodec.of(Request.class).encode(new Pay("al", new BigDecimal("1.10"), 0.123456789, List.of(7L)));

        assertThat(shown(pay))
                .isEqualTo("{\"Pay\":{\"amount\":1.10,\"items\":[7],\"share\":0.123456789,\"to\":\"al\"}}");
        assertThat(shown(RecordCodec.of(Long.class).encode(10L))).isEqualTo("10");
    }

    @Test
    void aTextThatIsAlsoCborGetsBothReadings() {
        assertThat(shown(Bytes.utf8("hello"))).isEqualTo("\"hello\"");
        assertThat(shown(Bytes.utf8("ab"))).isEqualTo("{\"text\":\"ab\",\"cbor\":\"b\"}");
    }

    @Test
    void deepDamagedAndHostileValuesAreHex() {
        for (String hex : List.of(
                "81".repeat(100_000) + "00",
                "bf6161",
                "9b7fffffffffffffff",
                "a2616101616102",
                "1b5b324a",
                "9f" + "a0".repeat(300_000) + "ff",
                "c2591000" + "11".repeat(4_096))) {
            assertThat(ShownBytes.value(Bytes.fromHex(hex))).isEqualTo(Map.of("hex", hex));
        }
    }

    @Test
    void aHugeValueIsCut() {
        assertThat(shown(Bytes.wrap(new byte[3 << 20])))
                .startsWith("{\"bytes\":3145728,")
                .hasSizeLessThan(3_000);
    }

    @Test
    void anyBytesOfAServiceAreShownAsJson() {
        Random random = new Random(1);
        for (int i = 0; i < 4_000; i++) {
            byte[] bytes = new byte[random.nextInt(40)];
            for (int at = 0; at < bytes.length; at++) {
                bytes[at] = (byte) (random.nextBoolean() ? 0 : random.nextInt(random.nextBoolean() ? 8 : 256));
            }
            Bytes own = Bytes.wrap(bytes);
            Bytes marked = Bytes.concat(Services.prefix(ShownMessages.BUILT_IN.get(i % 4)), own);
            Map<String, Object> row =
                    ShownEntry.of(SERVICES, i % 3 == 0 ? own : marked, own).fields();
            row.put("command", SERVICES.command(marked));
            row.put("reply", SERVICES.reply(marked, own));

            assertThat(JsonText.object(Json.of(row))).containsOnlyKeys("key", "value", "command", "reply");
        }
    }

    @Test
    void mapsAndTimersAreRecognisedByTheirKeys() {
        MerkleState state = new MerkleState();
        new StateMap<>(state, "counter", Codec.UTF8).put("k", "value");
        new StateTimers(state, "due").set("k", 5);
        new DateTimers(state, "due").set("k", Instant.parse("2027-03-01T12:00:00Z"));
        state.put(Bytes.utf8("0123456789abcdef".repeat(4)), Bytes.EMPTY);
        List<String> found = new ArrayList<>();

        state.scan(Bytes.EMPTY, Bytes.EMPTY, (key, value) -> {
            ShownEntry entry = ShownEntry.of(new ShownMessages(List.of()), key, value);
            return found.add(entry.map() + " " + entry.fields().get("value"));
        });

        assertThat(found)
                .contains(
                        "counter value",
                        "due/timers {deadline=5}",
                        "due/timers {date=2027-03-01T12:00:00Z}",
                        "(keys) ");
    }

    private static String shown(Bytes bytes) {
        return Json.of(ShownBytes.value(bytes));
    }

    @Test
    void requestIdsAndOutboxesAreListedUnderTheirNames() throws IOException {
        List<String> sample = Files.readAllLines(Path.of("../examples/src/test/resources/parts-0.10.txt"));
        assertThat(sample.subList(1, sample.size()))
                .map(line -> Bytes.fromHex(line.split(" ", 2)[0]))
                .map(key -> ShownEntry.of(new ShownMessages(List.of()), key, Bytes.EMPTY)
                        .map())
                .containsOnly("ids", "ids/internal", "out/outbox", "out/internal");
    }

    @Test
    void aMessageOfAPartyIsListedWithItsPartyAndNumber() throws IOException {
        List<ShownEntry> entries =
                Files.readAllLines(Path.of("../examples/src/test/resources/parties-0.13.txt")).stream()
                        .map(line -> line.split("=", 2))
                        .map(entry -> ShownEntry.of(
                                new ShownMessages(List.of()), Bytes.fromHex(entry[0]), Bytes.fromHex(entry[1])))
                        .toList();
        assertThat(entries).map(ShownEntry::map).containsOnly("ids", "ids/internal", "out/outbox", "out/internal");
        assertThat(entries)
                .map(entry -> entry.fields().toString())
                .anyMatch(shown -> shown.contains("party=a, number=2"));
    }
}
