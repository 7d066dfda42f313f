package example.parts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Codec;
import io.concordat.api.PartyOutboxes;
import io.concordat.api.StateOutbox;
import io.concordat.api.internal.OpenCall;
import io.concordat.api.internal.OpenOutboxes;
import io.concordat.api.internal.Schema;
import io.concordat.bytes.Hash;
import io.concordat.records.RecordCodec;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class PartyOutboxesTest {
    private final DirectCalls calls = new DirectCalls();
    private final PartyOutboxes<String> outboxes = open(Codec.UTF8);

    private <M> PartyOutboxes<M> open(Codec<M> codec) {
        return new PartyOutboxes<>(
                calls.state, "out", codec, context -> context.clientName().orElse(null));
    }

    private void acknowledge(String party, long through) {
        calls.caller = party;
        assertThat(outboxes.sent(party, through, calls)).isTrue();
    }

    private static Map<String, Long> gauges(long oldest, long waiting) {
        return Map.of("outbox.out.oldest", oldest, "outbox.out.waiting", waiting);
    }

    @Test
    void messagesAndGaugesFollowAPlainListThroughRestores() {
        record Message(String party, long number, long serial) {}
        OpenOutboxes opened = OpenCall.fill(new Schema(Schema.Host.WRITING, () -> "1"), () -> open(Codec.UTF8))
                .outboxes();
        List<Message> waiting = new ArrayList<>();
        Map<String, Long> last = new HashMap<>();
        Random random = new Random(1);
        long serial = 0;
        for (int i = 0; i < 3_000; i++) {
            String party = List.of("", "a", "ab", "ü").get(random.nextInt(4));
            calls.floor = i / 1_000 * (1L << 40);
            if (random.nextBoolean()) {
                long number = Math.max(last.getOrDefault(party, 0L), calls.floor) + 1;
                last.put(party, number);
                waiting.add(new Message(party, number, ++serial));
                assertThat(outboxes.add(party, "m" + serial, calls)).isEqualTo(number);
            } else {
                long through = i % 50 == 0 ? Long.MAX_VALUE : last.getOrDefault(party, 0L) + 1 - random.nextInt(6);
                long size = calls.state.bytes();
                acknowledge(party, through);
                waiting.removeIf(each -> each.party.equals(party) && each.number <= through);
                assertThat(calls.state.bytes()).isLessThanOrEqualTo(size);
            }
            Map<Long, String> own = waiting.stream()
                    .filter(each -> each.party.equals(party))
                    .collect(Collectors.toMap(Message::number, each -> "m" + each.serial));
            assertThat(outboxes.unsent(party)).isEqualTo(own);
            assertThat(outboxes.waiting(party)).isEqualTo(own.size());
            assertThat(opened.metrics())
                    .isEqualTo(gauges(waiting.isEmpty() ? 0 : waiting.get(0).serial, waiting.size()));
        }
    }

    @Test
    void oneAcknowledgementRemovesAWholePageButNoMore() {
        OpenOutboxes opened = OpenCall.fill(new Schema(Schema.Host.WRITING, () -> "1"), () -> open(Codec.UTF8))
                .outboxes();
        for (int i = 0; i < 1_500; i++) {
            outboxes.add("a", "m", calls);
        }
        assertThat(outboxes.unsent("a")).hasSize(1_024);

        acknowledge("a", Long.MAX_VALUE);
        assertThat(opened.metrics()).isEqualTo(gauges(1_025, 476));

        acknowledge("a", Long.MAX_VALUE);
        assertThat(outboxes.waiting("a")).isZero();
    }

    @Test
    void onlyThePartyItselfCanAcknowledge() {
        outboxes.add("a", "for a", calls);
        outboxes.add("b", "for b", calls);
        Hash before = calls.state.root();
        for (String other : new String[] {"b", null}) {
            calls.caller = other;
            assertThat(outboxes.sent("a", 1, calls)).isFalse();
            assertThat(outboxes.sent(null, 1, calls)).isFalse();
        }
        acknowledge("stranger", 1);
        assertThat(calls.state.root()).isEqualTo(before);
        assertThat(outboxes.unsent(null)).isEmpty();
    }

    @Test
    void theGaugesIncludeWhatAnEarlierOutboxOfThatNameStillHolds() {
        StateOutbox<String> earlier = new StateOutbox<>(calls.state, "out", Codec.UTF8);
        OpenOutboxes opened = OpenCall.fill(new Schema(Schema.Host.WRITING, () -> "1"), () -> {
                    calls.activate(new Orders());
                    open(Codec.UTF8);
                    open(Codec.UTF8);
                })
                .outboxes();
        calls.floor = 6;
        earlier.add("old", calls);
        outboxes.add("a", "new", calls);
        assertThat(opened.metrics()).isEqualTo(gauges(7, 2));
        earlier.sent(7, calls);
        assertThat(opened.metrics()).isEqualTo(gauges(1, 1));
    }

    @Test
    void anUnreadableMessageHoldsUpNoEarlierOneAndCanBeDiscardedAsAdvised() {
        PartyOutboxes<Long> numbers = open(RecordCodec.of(Long.class));
        numbers.add("a", 10L, calls);
        outboxes.add("a", "no number", calls);
        numbers.add("a", 30L, calls);

        assertThat(numbers.unsent("a")).isEqualTo(Map.of(1L, 10L));
        acknowledge("a", 1);
        assertThatThrownBy(() -> numbers.unsent("a")).hasMessageContainingAll("number 2", "acknowledge that number");
        acknowledge("a", 2);
        assertThat(numbers.unsent("a")).isEqualTo(Map.of(3L, 30L));
    }

    @Test
    void pagesMessagesAndNamesKeepTheirLimits() {
        for (int i = 1; i <= 1_102; i++) {
            outboxes.add("a", "x".repeat(i <= 1_100 ? 1 : 128 << 10), calls);
        }
        assertThat(outboxes.unsent("a")).hasSize(1_024);
        acknowledge("a", 1_024);
        acknowledge("a", 1_100);
        assertThat(outboxes.unsent("a")).containsOnlyKeys(1_101L);
        assertThat(outboxes.add("p".repeat(255), "", calls)).isEqualTo(1);
        assertThatThrownBy(() -> outboxes.add("p".repeat(256), "", calls)).hasMessageContaining("at most 255 bytes");
        assertThatThrownBy(() -> outboxes.add("a", "x".repeat((128 << 10) + 1), calls))
                .hasMessageContaining("at most 131072 bytes");
    }

    /** Members of different releases execute one log, so the sample must never change. */
    @Test
    void theIdsAndMessagesOfPartiesKeepTheirStoredBytes() throws Exception {
        calls.activate(new PartyOrders());
        for (String party : List.of("a", "b", "a", "", "ü")) {
            calls.caller = party;
            calls.submit(new Orders.Place("id", 0));
            outboxes.add(party, "hi", calls);
        }
        acknowledge("a", 1);
        acknowledge("b", 9);
        calls.floor = 1L << 50;
        outboxes.add("a", "restored", calls);

        assertThat(StoredPartsTest.entries(calls))
                .map(entry -> entry.replace(' ', '='))
                .isEqualTo(Files.readAllLines(Path.of("src/test/resources/parties-0.13.txt")));
    }
}
