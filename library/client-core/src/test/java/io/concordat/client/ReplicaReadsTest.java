package io.concordat.client;

import static io.concordat.client.ClientFixture.reply;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Condition;
import io.concordat.api.Outcome;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.client.FakeNodes.Arrived;
import io.concordat.transport.Frame;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A long query, with a timeout of 20 s, at the follower that its caller has named. */
@NullMarked
class ReplicaReadsTest {
    private static final int NAMED = 2;

    private final ChangingNodes nodes = new ChangingNodes("raft", 4);
    private final CompletableFuture<Outcome> read =
            nodes.client().query(Bytes.utf8("q"), NAMED, Duration.ofSeconds(20));

    ReplicaReadsTest() {
        nodes.node(NAMED).holdsQueries = true;
    }

    private void run(long millis) {
        nodes.run(Duration.ofMillis(millis));
    }

    private List<Arrived> queries() {
        return nodes.received.stream()
                .filter(each -> each.frame().kind() == Frame.Kind.QUERY)
                .toList();
    }

    private void answerLast(String error) throws MalformedException {
        nodes.answerQuery(queries().get(queries().size() - 1), error, "report");
        run(300);
    }

    @Test
    void aReadyNodeGetsTheWholeTimeout() throws MalformedException {
        run(19_900);
        answerLast("");

        assertThat(read).isCompletedWithValue(reply("report"));
        assertThat(queries()).extracting(Arrived::node).containsExactly(NAMED);
    }

    @Test
    void aQueryThatTimesOutThereReachesNoOtherNode() {
        run(20_100);

        assertThat(read)
                .isCompletedWithValueMatching(outcome ->
                        outcome instanceof Outcome.Unknown && outcome.toString().contains("raise the timeout"));
        assertThat(queries()).extracting(Arrived::node).containsExactly(NAMED);
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 12_500})
    void aSilentNodeIsLeftAfterHalfOfTheRemainingTime(long readyMillis) {
        run(readyMillis);
        nodes.node(NAMED).silent = true;
        run((20_000 - readyMillis) / 2 + 100);

        assertThat(read).isCompletedWithValue(reply("read at the leader"));
    }

    @Test
    void aNodeThatIsCutOffIsLeftAlthoughItTellsItsStatus() {
        nodes.node(NAMED).conditions = Map.of(Condition.NO_QUORUM, "");
        run(10_100);

        assertThat(read).isCompletedWithValue(reply("read at the leader"));
    }

    @Test
    void aRefusedReadWithAShortTimeoutStillReachesTheLeader() throws MalformedException {
        run(500);
        CompletableFuture<Outcome> hurried = nodes.client().query(Bytes.utf8("q"), NAMED, Duration.ofMillis(150));
        run(80);
        answerLast("BUSY");

        assertThat(hurried).isCompletedWithValue(reply("read at the leader"));
    }

    @Test
    void afterAChangeItBeginsAgainAtTheSameNode() throws MalformedException {
        run(1_500);
        answerLast("LEADERSHIP_LOST");
        answerLast("NOT_LEADER");
        nodes.handOver(next -> next);
        run(12_000);
        answerLast("");

        assertThat(read).isCompletedWithValue(reply("report"));
        assertThat(queries()).extracting(Arrived::node).hasSize(3).containsOnly(NAMED);
    }

    @Test
    void anAnswerFromAnUnverifiedEpochIsAskedForAgain() throws MalformedException {
        run(500);
        nodes.handOver(next -> next);
        answerLast("");
        assertThat(read).isNotDone();
        answerLast("");

        assertThat(read).isCompletedWithValue(reply("report"));
        assertThat(queries()).extracting(Arrived::node).containsExactly(NAMED, NAMED);
    }

    @Test
    void aNodeThatHasBecomeAPbftVoterIsNotAskedAloneAgain() throws MalformedException {
        run(1_500);
        nodes.handOver(next -> next.withProtocol("pbft"));
        run(1_000);
        answerLast("");

        assertThat(read).isCompletedWithValue(reply("read in the log"));
        assertThat(queries()).hasSize(1);
    }
}
