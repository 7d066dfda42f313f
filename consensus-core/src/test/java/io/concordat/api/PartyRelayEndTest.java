package io.concordat.api;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PartyRelayEndTest {
    @Test
    void aRelayThatFailsReportsItAlthoughItsChangesThenEndNormally() {
        PromptGroup group = new PromptGroup(new CompletableFuture<>(), new CompletableFuture<>());

        try (Subscription relay = OutboxRelay.of("out", Codec.UTF8).startForParty(group, "a", (origin, batch) -> {})) {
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
