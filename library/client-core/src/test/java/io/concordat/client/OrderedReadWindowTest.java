package io.concordat.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.reads.IdempotentRequests;
import io.concordat.config.Limits;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import io.concordat.transport.Frame;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Each ordered read costs every member a check of its signature, also when it is sent again. */
class OrderedReadWindowTest {
    private final ClientFixture world = new ClientFixture(7, Limits.DEFAULTS, List.of(1, 2, 3, 4), ReplyRule.MATCHING);

    @Test
    void slowMembersGetFewOfManyReadsAndAllAreAnsweredLater() {
        world.nodes.opens = false;
        List<CompletableFuture<Outcome>> reads = Stream.generate(
                        () -> world.client.query(Bytes.utf8("q"), Duration.ofMinutes(1)))
                .limit(1_000)
                .toList();
        world.runtime.run(Duration.ofMillis(500));
        assertThat(world.nodes.arrived.stream()
                        .filter(what -> what.frame().kind() == Frame.Kind.BUNDLE)
                        .map(what -> what.frame().joinedPayload())
                        .distinct()
                        .count())
                .isEqualTo(IdempotentRequests.ORDERED_AT_ONCE);

        world.nodes.opens = true;
        world.runtime.run(Duration.ofSeconds(10));
        assertThat(reads)
                .allSatisfy(read -> assertThat(read).isCompletedWithValueMatching(Outcome.Reply.class::isInstance));
    }
}
