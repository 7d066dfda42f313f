package io.concordat.api;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import java.time.Duration;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PartyRelayEndTest {
    private static final Codec<Object> EMPTY = new Codec<>() {
        @Override
        public Bytes encode(Object value) {
            return Bytes.EMPTY;
        }

        @Override
        public Object decode(Bytes bytes) {
            return false;
        }
    };

    private record Unsent() implements Query.Returning<SortedMap<Long, String>> {}

    private record Seen(long through) implements Command.Returning<Boolean> {}

    @Test
    void aRelayThatFailsReportsItAlthoughItsChangesThenEndNormally() {
        PromptGroup group = new PromptGroup(new CompletableFuture<>(), new CompletableFuture<>());
        TypedGroup<Object, Object> typed = new TypedGroup<>(group, new Codec.Pair<>(EMPTY, EMPTY));

        try (Subscription relay = new PartyRelay<String>(typed, new Unsent(), Seen::new, batch -> {}).start()) {
            group.outcome().complete(new Outcome.Refused("WRONG_IDENTITY", "no right"));

            assertThatThrownBy(() -> relay.ended().get(60, SECONDS)).hasMessageContaining("no right");
        }
    }

    /** Its changes end within {@code close}. A client ends them on another thread, which only sometimes is first. */
    private record PromptGroup(CompletableFuture<Outcome> outcome, CompletableFuture<Void> ended)
            implements Group, Subscription {
        @Override
        public String name() {
            return "g";
        }

        @Override
        public CompletableFuture<Outcome> submit(Bytes command) {
            return outcome;
        }

        @Override
        public CompletableFuture<Outcome> query(Bytes query) {
            return outcome;
        }

        @Override
        public Group within(Duration timeout) {
            return this;
        }

        @Override
        public Group readingAt(int node) {
            return this;
        }

        @Override
        public Subscription listen(long afterIndex, Changes.Listener listener) {
            return this;
        }

        @Override
        public void close() {
            ended.complete(null);
        }
    }
}
