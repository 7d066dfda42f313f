package io.concordat.jepsen.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.jepsen.history.EdnReader;
import io.concordat.jepsen.history.History;
import io.concordat.jepsen.history.History.Notation;
import io.concordat.jepsen.history.HistoryBuilder;
import io.concordat.jepsen.history.HistoryEvent;
import io.concordat.jepsen.history.HistoryFile;
import io.concordat.jepsen.history.HistoryWriter;
import io.concordat.jepsen.history.Recording;
import io.concordat.jepsen.history.internal.Edn;
import io.concordat.jepsen.history.internal.Edn.Keyword;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Random histories mean the same after they were written and read. -Dconcordat.fuzz.seed chooses others. */
@Tag("seeds")
class WrittenHistoriesTest {
    private static final long SEED = Long.getLong("concordat.fuzz.seed", 1) * 1_000;

    static List<String> models() {
        return GeneratedWorkloads.NAMES;
    }

    @ParameterizedTest
    @MethodSource("models")
    void everyFormatKeepsTheOperationsWithAndWithoutKeys(String model) throws IOException {
        for (long seed = SEED; seed < SEED + 10; seed++) {
            boolean keyed = seed % 2 == 0;
            List<HistoryEvent> written = new ArrayList<>();
            HistoryBuilder expected = new HistoryBuilder(Notation.EDN);
            HistoryGenerator.Shape shape = new HistoryGenerator.Shape(3, 20, 0.15, 0);
            new HistoryGenerator<>(GeneratedWorkloads.named(model), shape, seed).run(e -> {
                Long key = keyed ? Long.valueOf(e.process() % 2) : null;
                Object value = keyed ? Arrays.asList(key, e.value()) : e.value();
                expected.accept(new HistoryEvent(e.type(), e.process(), e.f(), e.value(), key, -1));
                written.add(new HistoryEvent(e.type(), e.process(), e.f(), value, null, -1));
            });
            for (String text : formats(written)) {
                Recording recording = HistoryFile.load(new StringReader(text));
                History read = Interpretation.builder(recording, model)
                        .nilIsAbsent(false)
                        .build()
                        .history();
                // JSON has no sets, and the steps of a transaction stay strings. The models take both forms.
                boolean strings = recording.format().equals("json")
                        && List.of("multi-register", "set", "list-append", "rw-register", "bank", "strict-bank")
                                .contains(model);
                assertThat(facts(read, strings))
                        .as("seed %s: %s", seed, text)
                        .isEqualTo(facts(expected.finish(), strings));
            }
        }
    }

    @Test
    void everyValueIsReadAsItWasWritten() {
        Random random = new Random(SEED);
        for (int i = 0; i < 2_000; i++) {
            Object value = value(random, 3);
            String text = new String(Edn.write(value).getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
            assertThat(EdnReader.parse(text)).as(text).isEqualTo(value);
            assertThat(text.chars().anyMatch(Character::isISOControl)).as(text).isFalse();
        }
    }

    private static @Nullable Object value(Random random, int depth) {
        return switch (random.nextInt(depth == 0 ? 8 : 11)) {
            case 0 -> null;
            case 1 -> random.nextLong() >> random.nextInt(64);
            case 2 -> new BigInteger(100, random).setBit(100);
            case 3 ->
                BigDecimal.valueOf(random.nextLong(), random.nextInt(60) - 30).stripTrailingZeros();
            case 4 -> random.nextGaussian() / random.nextInt(3);
            case 5 -> Keyword.of("k" + random.nextInt(1_000));
            case 6 -> new String(random.ints(8, 0, 160).toArray(), 0, 8);
            case 7 -> new String(random.ints(8, 0, 0x20000).toArray(), 0, 8);
            case 8 -> Arrays.asList(value(random, depth - 1), value(random, depth - 1));
            case 9 -> Collections.singleton(value(random, depth - 1));
            default -> Collections.singletonMap(value(random, depth - 1), value(random, depth - 1));
        };
    }

    private static List<String> facts(History history, boolean strings) {
        return history.operations().stream()
                .map(o -> Arrays.<Object>asList(
                        o.process(), o.f(), o.key(), o.argument(), o.result(), o.called(), o.returned()))
                .map(facts -> strings ? json(facts) : Edn.write(facts))
                .toList();
    }

    private static List<String> formats(List<HistoryEvent> events) throws IOException {
        StringBuilder edn = new StringBuilder();
        HistoryWriter writer = new HistoryWriter(edn);
        List<String> lines = new ArrayList<>();
        List<String> objects = new ArrayList<>();
        for (HistoryEvent e : events) {
            writer.write(e);
            String type = e.type().name().toLowerCase(Locale.ROOT);
            lines.add(e.process() + "\t:" + type + "\t:" + e.f() + "\t" + Edn.write(e.value()));
            objects.add(String.format(
                    Locale.ROOT,
                    "{\"process\":%d,\"type\":\"%s\",\"f\":\"%s\",\"value\":%s}",
                    e.process(),
                    type,
                    e.f(),
                    json(e.value())));
        }
        return List.of(
                edn.toString(),
                "(" + edn + ")",
                String.join("\n", lines),
                "{:name \"test\"}\n" + String.join("\tan error\r\nINFO jepsen.print: ", lines),
                String.join("\n", objects),
                "[\n" + String.join(",", objects) + "]");
    }

    private static String json(@Nullable Object value) {
        if (value instanceof Collection<?> all) {
            return all.stream().map(WrittenHistoriesTest::json).collect(Collectors.joining(",", "[", "]"));
        }
        if (value instanceof Map<?, ?> map) {
            return map.entrySet().stream()
                    .map(e -> json(e.getKey()) + ":" + json(e.getValue()))
                    .collect(Collectors.joining(",", "{", "}"));
        }
        return value == null ? "null" : Edn.write(value instanceof Keyword keyword ? keyword.name() : value);
    }
}
