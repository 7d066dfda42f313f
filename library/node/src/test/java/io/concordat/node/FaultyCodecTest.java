package io.concordat.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Codec;
import io.concordat.api.Command;
import io.concordat.api.KeyedState;
import io.concordat.api.Query;
import io.concordat.api.StateMap;
import io.concordat.api.TypedGroup;
import io.concordat.api.TypedStateMachine;
import io.concordat.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@SuppressWarnings("NullAway") // Null is the subject.
@Tag("slow")
class FaultyCodecTest {
    /** Text, except for the words that name a mistake. */
    private static class Faulty implements Codec<String> {
        @Override
        public Bytes encode(String value) {
            return value.equals("encodes-null") ? null : Bytes.utf8(value);
        }

        @Override
        public String decode(Bytes bytes) {
            if (bytes.toUtf8().equals("decode-throws")) {
                throw new IllegalStateException("bad bytes");
            }
            return bytes.toUtf8().equals("decodes-null") ? null : bytes.toUtf8();
        }
    }

    private static final class WithNull extends Faulty {
        @Override
        public Bytes nullBytes() {
            return Bytes.fromHex("f6");
        }
    }

    /** {@code reply X} answers X; {@code store X} stores X and reads it. */
    private static final class Echo extends TypedStateMachine<String, String> {
        private final Codec<String> codec;
        private StateMap<String> values;

        Echo(Codec<String> codec) {
            super(new Codec.Pair<>(codec, codec));
            this.codec = codec;
        }

        @Override
        public void open(KeyedState state) {
            values = new StateMap<>(state, "values", codec);
        }

        @Override
        protected String execute(String command, Command context) {
            String value = command.endsWith(" null") ? null : command.substring(6);
            if (command.startsWith("reply")) {
                return value;
            }
            values.put("k", value);
            return values.get("k");
        }

        @Override
        protected String answer(String key, Query context) {
            return values.get(key);
        }
    }

    private static void withGroup(Codec<String> codec, Consumer<TypedGroup<String, String>> test) {
        try (TestCluster cluster =
                TestCluster.raft(1).host("g", () -> new Echo(codec)).start()) {
            test.accept(cluster.group("g", new Codec.Pair<>(codec, codec)));
        }
    }

    @Test
    void eachMistakeNamesTheCodecAndWhetherTheCommandWasExecuted() {
        Map<String, List<String>> errors = Map.of(
                "encodes-null", List.of("codec of requests", "null from encode"),
                "decodes-null", List.of("FAILED", "codec of requests", "null from decode"),
                "decode-throws", List.of("FAILED", "bad bytes"),
                "reply null", List.of("FAILED", "codec of replies", "cannot encode null"),
                "reply encodes-null", List.of("FAILED", "codec of replies", "null from encode"),
                "reply decodes-null", List.of("it was executed", "null from decode"),
                "reply decode-throws", List.of("it was executed", "bad bytes"),
                "store encodes-null", List.of("FAILED", "map 'values'", "null from encode"));
        withGroup(
                new Faulty(),
                group -> errors.forEach((command, words) -> assertThatThrownBy(
                                () -> group.submit(command).join())
                        .hasMessageContaining("$Faulty")
                        .hasMessageContainingAll(words.toArray(String[]::new))));
    }

    @Test
    void aSequenceReportsAllRepliesBeforeACommandThatCannotBeEncoded() {
        withGroup(new Faulty(), group -> {
            List<String> replies = new ArrayList<>();
            assertThatThrownBy(() -> group.submitAll(
                            List.of("store a", "store b", "encodes-null", "store c"),
                            (command, reply) -> replies.add(command + ": " + reply)))
                    .hasMessageContaining("null from encode");

            assertThat(replies).containsExactly("store a: a", "store b: b");
            assertThat(group.query("k").join()).isEqualTo("b");
            assertThat(group.submitAll(List.of("store c", "store d"))).isEqualTo(2);
        });
    }

    @Test
    void aNullReplyArrivesAndKeepsTheEffectsIfTheCodecHasBytesForIt() {
        withGroup(new WithNull(), group -> {
            assertThat(group.submit("store a").join()).isEqualTo("a");
            assertThat(group.submit("store null").join()).isNull();
            assertThat(group.query("k").join()).isNull();
        });
    }

    @Test
    void aStoredValueThatIsDecodedAsNullCountsAsAbsent() {
        withGroup(
                new WithNull(),
                group -> assertThat(group.submit("store decodes-null").join()).isNull());
    }
}
