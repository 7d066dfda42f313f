package io.concordat.client;

import static io.concordat.client.ClientFixture.LONG;
import static io.concordat.client.ClientFixture.assertRefused;
import static io.concordat.client.ClientFixture.reply;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.config.Limits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The program's own member is node 2. */
class OwnFollowerReadsTest {
    private static final Duration SOON = Duration.ofMillis(200);

    private static CompletableFuture<Outcome> read(ClientCore client) {
        return client.queries.queryAtOwnFollower(Bytes.utf8("q"), 2, LONG);
    }

    @Test
    void theLeaderAnswersIfTheMemberRefuses() {
        ChangingNodes nodes = new ChangingNodes("raft", 3);
        CompletableFuture<Outcome> read = read(nodes.client());
        nodes.run(SOON);
        assertThat(read).isCompletedWithValue(reply("read at the leader"));
    }

    @Test
    void aReadMovesToAllVotersWhenTheGroupChangesToPbft() {
        ChangingNodes nodes = new ChangingNodes("raft", 4);
        ClientCore client = nodes.client();
        nodes.handOver(next -> next.withProtocol("pbft"));
        CompletableFuture<Outcome> read = read(client);
        nodes.run(SOON);
        assertThat(read).isCompletedWithValue(reply("read in the log"));
    }

    @Test
    void aLateReadTakesOnePlaceUntilItIsCancelledOrEnds() {
        ClientFixture world = new ClientFixture(7, Limits.DEFAULTS.with(Map.of("pendingReads", 2)));
        CompletableFuture<Outcome> first = read(world.client);
        world.runtime.run(SOON);
        CompletableFuture<Outcome> second = read(world.client);
        world.runtime.run(SOON);
        CompletableFuture<Outcome> tooMany = read(world.client);
        world.settle();
        assertRefused(tooMany, "BUSY");

        first.cancel(false);
        world.settle();
        CompletableFuture<Outcome> third = read(world.client);
        world.settle();
        assertThat(List.of(second, third)).noneMatch(CompletableFuture::isDone);

        world.client.close();
        world.settle();
        assertRefused(second, "NO_QUORUM");
        assertRefused(third, "NO_QUORUM");
    }
}
