package io.concordat.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.config.Limits;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A session keeps as many commands in flight as the members name. */
class SessionShareTest {
    @ParameterizedTest
    @CsvSource({"1, 0", "4, 0", "1, 1000000", "4, 1000000", "4, -1"})
    void underPbftNoSingleMemberSetsTheShare(int liar, int claimed) {
        ClientFixture world = new ClientFixture(7, Limits.DEFAULTS, List.of(1, 2, 3, 4), ReplyRule.MATCHING);
        world.nodes.shares.putAll(Map.of(1, 10, 2, 10, 3, 10, 4, 10));
        world.nodes.shares.put(liar, claimed);
        ClientSession session = world.openSession();
        List<CompletableFuture<Outcome>> first = submit(session, 1);
        world.settle();
        while (!world.nodes.arrived.isEmpty()) {
            world.nodes.execute(world.nodes.next());
        }
        world.settle();
        assertThat(first).allMatch(CompletableFuture::isDone);

        List<CompletableFuture<Outcome>> unused = submit(session, 100);
        world.settle();

        assertThat(world.nodes.arrived)
                .filteredOn(arrived -> arrived.node() == 2)
                .extracting(arrived -> arrived.bundle().count())
                .containsExactly(5, 5);
    }

    @Test
    void aColdLoopSucceedsWholeAlthoughTheFirstAnswersAreSlow() {
        ClientFixture world = new ClientFixture();
        world.nodes.shares.putAll(Map.of(1, 4, 2, 4, 3, 4));
        List<CompletableFuture<Outcome>> outcomes = submit(world.openSession(), 100_000);
        for (int slow = 0; slow < 6; slow++) {
            world.runtime.run(Duration.ofMillis(500));
            world.nodes.execute(world.nodes.next());
        }

        world.nodes.shares.replaceAll((node, share) -> 100_000);
        while (!world.nodes.arrived.isEmpty()) {
            world.nodes.execute(world.nodes.next());
            world.runtime.run(Duration.ofMillis(50));
        }

        assertThat(outcomes.stream()
                        .filter(outcome -> outcome.getNow(null) instanceof Outcome.Reply)
                        .count())
                .isEqualTo(100_000);
    }

    private static List<CompletableFuture<Outcome>> submit(ClientSession session, int commands) {
        return Stream.generate(() -> session.submit(Bytes.utf8("x"), Duration.ofSeconds(10)))
                .limit(commands)
                .toList();
    }
}
