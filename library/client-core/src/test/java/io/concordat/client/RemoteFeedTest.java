package io.concordat.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Changes;
import io.concordat.api.Outcome;
import io.concordat.api.Subscription;
import io.concordat.bytes.Bytes;
import io.concordat.change.Roster;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.group.ClientGroup;
import io.concordat.error.internal.UnexpectedKey;
import io.concordat.feed.internal.FeedBatch;
import io.concordat.feed.internal.FeedPage;
import io.concordat.feed.internal.FeedPiece;
import io.concordat.transport.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which members a listener asks and believes. */
class RemoteFeedTest {
    private static final Duration MOMENT = Duration.ofMillis(500);

    private final List<String> seen = new ArrayList<>();
    private ChangingNodes nodes = new ChangingNodes("pbft", 4);

    private static FeedPage page(String command) {
        Changes changes = new Changes(1, 0, List.of(new Changes.Change(Bytes.utf8(command), Bytes.EMPTY)));
        return new FeedPage(0, 1, 0, new FeedBatch(changes, false).pieces(0, 1), false);
    }

    private Subscription listen() {
        return new ClientGroup("g", nodes.client(), MOMENT, MOMENT)
                .listen(0, batch -> seen.add(batch.changes().get(0).command().toUtf8()));
    }

    private void assertHasFailed(Subscription subscription, String... reasons) {
        assertThatThrownBy(() -> subscription.ended().getNow(null))
                .cause()
                .isInstanceOf(ClientException.class)
                .hasMessageContainingAll(reasons);
    }

    @Test
    void oneMemberCannotEndItAndOneCannotKeepItAlive() {
        nodes.node(4).refusal = "WRONG_IDENTITY";
        IntStream.rangeClosed(1, 3).forEach(node -> nodes.node(node).silent = true);
        Subscription subscription = listen();
        nodes.run(Duration.ofSeconds(8));
        assertThat(subscription.ended()).isNotDone();

        nodes.node(3).silent = false;
        nodes.node(3).refusal = "WRONG_IDENTITY";
        nodes.node(2).silent = false;
        nodes.run(Duration.ofSeconds(12));
        assertHasFailed(subscription, "WRONG_IDENTITY", "node 3: its own reason");
    }

    private void offerTwoBatches() {
        List<FeedPiece> pieces = new ArrayList<>();
        for (int index = 1; index <= 2; index++) {
            Changes changes = new Changes(index, 0, List.of(new Changes.Change(Bytes.utf8("a"), Bytes.EMPTY)));
            pieces.addAll(new FeedBatch(changes, false).pieces(0, 1));
        }
        IntStream.rangeClosed(1, 4).forEach(node -> nodes.node(node).changes = new FeedPage(0, 2, 0, pieces, false));
    }

    @Test
    void aBatchAtWhichTheListenerThrowsIsAGapAndLaterOnesWaitForTheReload() {
        offerTwoBatches();
        Subscription subscription = new ClientGroup("g", nodes.client(), MOMENT, MOMENT)
                .listen(0, new Changes.Listener() {
                    @Override
                    public void applied(Changes batch) {
                        note("batch " + batch.index());
                    }

                    @Override
                    public void gap(long index) {
                        note("gap " + index);
                    }

                    private void note(String call) {
                        seen.add(call);
                        if (seen.size() <= 3) {
                            throw new IllegalStateException("the database is down");
                        }
                    }
                });
        nodes.run(MOMENT);
        assertThat(seen).containsExactly("batch 1", "gap 1", "gap 1");
        nodes.run(Duration.ofSeconds(2));
        assertThat(seen).containsExactly("batch 1", "gap 1", "gap 1", "gap 1", "batch 2");
        assertThat(subscription.ended()).isNotDone();
    }

    @Test
    void eachGapBeginsWithTheShortestPause() {
        offerTwoBatches();
        new ClientGroup("g", nodes.client(), MOMENT, MOMENT).listen(0, new Changes.Listener() {
            @Override
            public void applied(Changes batch) {
                throw new IllegalStateException("the database is down");
            }

            @Override
            public void gap(long index) {
                seen.add("gap " + index);
                if (seen.size() % 2 == 1) {
                    throw new IllegalStateException("it is still down");
                }
            }
        });
        nodes.run(Duration.ofMillis(700));
        assertThat(seen).containsExactly("gap 1", "gap 1", "gap 2", "gap 2");
    }

    @Test
    void aListenerThatThrowsAndCannotTakeAGapEndsWithItsException() {
        offerTwoBatches();
        Subscription subscription = new ClientGroup("g", nodes.client(), MOMENT, MOMENT).listen(0, batch -> {
            seen.add("batch " + batch.index());
            throw new IllegalStateException("the database is down");
        });
        nodes.run(MOMENT);
        assertThat(seen).containsExactly("batch 1");
        assertThatThrownBy(() -> subscription.ended().getNow(null)).hasRootCauseMessage("the database is down");
    }

    private void replaceClusterExceptAt(Integer... down) {
        nodes.network.down.addAll(List.of(down));
        nodes.network.rejection = "WRONG_IDENTITY";
        nodes.network.rejectionText = UnexpectedKey.message(Set.of(Bytes.utf8("old")), Bytes.utf8("new"));
    }

    @Test
    void aListenerIsToldToReconnectWhenOneMemberWasRecovered() {
        nodes = new ChangingNodes("raft", 3);
        replaceClusterExceptAt(2, 3);
        Subscription subscription = listen();
        nodes.run(Duration.ofSeconds(10));

        assertHasFailed(subscription, "WRONG_IDENTITY", "new cluster.toml");
    }

    @Test
    void aWaitingCallEndsWhenOneMemberWasRecoveredButNotDuringAShortOutage() {
        nodes = new ChangingNodes("raft", 3);
        replaceClusterExceptAt(2, 3);
        CompletableFuture<Outcome> call = nodes.client().query(Bytes.EMPTY, Duration.ofHours(1));
        nodes.run(Duration.ofSeconds(5));
        assertThat(call).isNotDone();

        nodes.run(Duration.ofSeconds(5));
        assertThat(call.getNow(null)).asString().contains("WRONG_IDENTITY", "new cluster.toml");
    }

    @Test
    void anOutageLongAgoDoesNotCountAsAReplacement() {
        nodes = new ChangingNodes("raft", 3);
        replaceClusterExceptAt(2, 3);
        ClientCore client = nodes.client();
        for (int outage = 0; outage < 2; outage++) {
            CompletableFuture<Outcome> call = client.query(Bytes.EMPTY, Duration.ofSeconds(2));
            nodes.run(Duration.ofSeconds(20));
            assertThat(call.getNow(null)).asString().contains("NO_QUORUM");
        }
    }

    @Test
    void underPbftOneMemberCannotDeclareTheClusterReplaced() {
        replaceClusterExceptAt(2, 3, 4);
        Subscription subscription = listen();
        CompletableFuture<Outcome> call = nodes.client().query(Bytes.EMPTY, Duration.ofHours(1));
        nodes.run(Duration.ofSeconds(30));
        assertThat(subscription.ended()).isNotDone();
        assertThat(call).isNotDone();

        nodes.network.down.remove(2);
        nodes.run(Duration.ofSeconds(10));
        assertHasFailed(subscription, "new cluster.toml");
        assertThat(call.getNow(null)).asString().contains("new cluster.toml");
    }

    @Test
    void underPbftOneMemberIsNotBelieved() {
        nodes.node(4).changes = page("forged");
        listen();
        nodes.run(MOMENT);
        assertThat(seen).isEmpty();
        IntStream.rangeClosed(1, 2).forEach(node -> nodes.node(node).changes = page("a"));
        nodes.run(MOMENT);
        assertThat(seen).containsExactly("a");
    }

    @Test
    void aMemberThatRepeatsOldChangesCannotKeepTheClientBusy() {
        IntStream.rangeClosed(1, 4).forEach(node -> nodes.node(node).changes = page("a"));
        listen();
        nodes.run(MOMENT);
        assertThat(seen).containsExactly("a");
        nodes.received.clear();
        nodes.run(Duration.ofSeconds(2));
        assertThat(nodes.received.size()).isLessThanOrEqualTo(3 * 4);
    }

    @Test
    void anAnswerOfALaterEpochIsNotCountedByTheRuleOfTheOldOne() {
        // Only a single voter is a majority by itself.
        nodes = new ChangingNodes("raft", 1);
        IntStream.rangeClosed(2, 4).forEach(node -> nodes.node(node).silent = true);
        listen();
        nodes.run(MOMENT);
        Roster four = new ChangingNodes("pbft", 4).first.roster();
        nodes.handOver(next -> next.withRoster(four));
        nodes.node(1).changes = page("forged");
        nodes.run(MOMENT);
        assertThat(seen).isEmpty();
        for (int node = 2; node <= 3; node++) {
            nodes.node(node).silent = false;
            nodes.node(node).changes = page("a");
        }
        nodes.run(Duration.ofSeconds(3));
        assertThat(seen).containsExactly("a");
    }

    @Test
    void itWritesNothingAndAsksNothingAfterItIsClosed() {
        Subscription subscription = listen();
        nodes.run(MOMENT);
        subscription.close();
        nodes.run(MOMENT);
        assertThat(subscription.ended()).isCompleted();
        assertThat(nodes.received)
                .extracting(each -> each.frame().kind())
                .containsOnly(Frame.Kind.STATUS, Frame.Kind.ADMIN);
        nodes.received.clear();
        nodes.run(Duration.ofSeconds(6));
        assertThat(nodes.received).isEmpty();
    }
}
