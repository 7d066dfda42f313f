package io.concordat.client;

import static io.concordat.client.ClientFixture.LONG;
import static io.concordat.client.ClientFixture.assertRefused;
import static io.concordat.client.ClientFixture.assertUnknown;
import static io.concordat.client.ClientFixture.reply;
import static io.concordat.client.ClientFixture.submit;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.transport.Frame;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Limits change under a client that has the files of epoch 0. */
class ChangedLimitsTest {
    private static final Duration SOON = Duration.ofMillis(400);
    private static final String LIFE = "limits.session-life-seconds";

    private static ClientSession opened(ChangingNodes nodes, CompletableFuture<ClientSession> opening) {
        nodes.run(SOON);
        assertThat(opening).isCompleted();
        return opening.join();
    }

    private static ClientSession open(ChangingNodes nodes, Duration timeToLive) {
        return opened(nodes, nodes.client().openSession(timeToLive, LONG));
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aSessionReportsTheLifeToWhichALoweredLimitHasShortenedIt(String protocol) {
        ChangingNodes nodes = new ChangingNodes(protocol, 4);
        ClientSession earlier = open(nodes, ofMinutes(10));
        nodes.handOver(next -> next.withSetting(LIFE, "60"));

        assertThat(open(nodes, ofMinutes(10)).timeToLive()).isEqualTo(ofSeconds(60));
        assertThat(submit(earlier, "a")).satisfies(sent -> nodes.run(SOON)).isCompletedWithValue(reply("a!"));
        assertThat(earlier.timeToLive()).isEqualTo(ofMinutes(10));
    }

    @Test
    void aSessionGetsTheLifeThatARaisedLimitAllows() {
        ChangingNodes nodes = new ChangingNodes("raft", 3);
        nodes.handOver(next -> next.withSetting(LIFE, Long.toString(ofDays(50).toSeconds())));

        assertThat(open(nodes, ofDays(40)).timeToLive()).isEqualTo(ofDays(40));
        assertThat(open(nodes, ofDays(60)).timeToLive()).isEqualTo(ofDays(50));
    }

    @Test
    void aSessionThatIsTakenOverIsRenewedWithinTheLifeThatTheGroupNames() {
        ChangingNodes nodes = new ChangingNodes("raft", 1);
        nodes.node(1).grants = ofSeconds(3).toNanos();
        ClientSession session =
                opened(nodes, nodes.client().openSession(Bytes.wrap(new byte[16]), ofMinutes(60), LONG));
        assertThat(session.timeToLive()).isEqualTo(ofSeconds(3));

        nodes.received.clear();
        nodes.run(ofSeconds(2));
        assertThat(nodes.received)
                .anyMatch(what -> what.frame().kind() == Frame.Kind.BUNDLE
                        && what.bundle().kind() == Bundle.Kind.KEEP_ALIVE);
    }

    @Test
    void oneByzantineMemberCannotLengthenASession() {
        for (int liar = 1; liar <= 4; liar++) {
            ChangingNodes nodes = new ChangingNodes("pbft", 4);
            for (int node = 1; node <= 4; node++) {
                nodes.node(node).grants = ofMinutes(node == liar ? 10 : 1).toNanos();
            }
            CompletableFuture<ClientSession> opening = nodes.client().openSession(ofMinutes(10), LONG);
            nodes.run(ofSeconds(3));
            assertThat(opened(nodes, opening).timeToLive()).isEqualTo(ofMinutes(1));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aCommandThatFitsARaisedLimitIsExecutedInItsTurn(String protocol) {
        ChangingNodes nodes = new ChangingNodes(protocol, 4);
        ClientSession session = open(nodes, ofMinutes(1));
        nodes.received.clear();
        nodes.handOver(next -> next.withSetting("limits.bundle-bytes", "512KiB"));

        CompletableFuture<Outcome> tooLarge = submit(session, "y".repeat(600_000));
        CompletableFuture<Outcome> large = submit(session, "x".repeat(300_000));
        CompletableFuture<Outcome> small = submit(session, "c");
        nodes.run(SOON);

        assertRefused(tooLarge, "MALFORMED");
        assertThat(large).isCompletedWithValueMatching(Outcome.Reply.class::isInstance);
        assertThat(small).isCompletedWithValue(reply("c!"));
        assertThat(nodes.executed).extracting(String::length).containsExactly(300_000, 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aQueryThatFitsARaisedLimitIsAnswered(String protocol) {
        ChangingNodes nodes = new ChangingNodes(protocol, 4);
        nodes.handOver(next ->
                next.withSetting("limits.bundle-bytes", "2MiB").withSetting("limits.client-frame-bytes", "3MiB"));

        CompletableFuture<Outcome> answer = nodes.client().query(Bytes.wrap(new byte[1_500_000]), LONG);
        nodes.run(SOON);

        assertThat(answer).isCompletedWithValueMatching(Outcome.Reply.class::isInstance);
    }

    @Test
    void aCommandAboveAllKnownLimitsIsJudgedByTheNewestAndHoldsUpNoOther() {
        ChangingNodes nodes = new ChangingNodes("raft", 1);
        ClientSession session = open(nodes, ofMinutes(1));
        nodes.handOver(next -> next.withSetting("limits.bundle-bytes", "512KiB"));

        CompletableFuture<Outcome> huge = session.submit(Bytes.wrap(new byte[32 << 20]), LONG);
        CompletableFuture<Outcome> small = submit(session, "c");
        nodes.run(SOON);

        assertRefused(huge, "MALFORMED");
        assertThat(huge.join()).asString().contains("524288", "limits.command-bytes");
        assertThat(small).isCompletedWithValue(reply("c!"));
    }

    @Test
    void anAnswerThatIsTooLongFailsOnlyIfNoLaterEpochAllowsIt() {
        ChangingNodes nodes = new ChangingNodes("raft", 1);
        ClientCore client = nodes.client();
        nodes.answersAreTooLong = true;
        CompletableFuture<Outcome> before = client.query(Bytes.EMPTY, LONG);
        nodes.run(SOON);
        assertRefused(before, "MALFORMED");

        nodes.handOver(next -> next.withSetting("limits.client-frame-bytes", "3MiB"));
        CompletableFuture<Outcome> after = client.query(Bytes.EMPTY, LONG);
        nodes.run(SOON);
        assertThat(after).isCompletedWithValue(reply("read at the leader"));
    }

    @Test
    void aSentCommandThatNoLongerFitsIsUnknownAndNeverSentAgain() {
        ChangingNodes nodes = new ChangingNodes("raft", 3);
        ClientSession session = open(nodes, ofMinutes(1));
        nodes.withholdsReplies = true;
        CompletableFuture<Outcome> large = submit(session, "x".repeat(20_000));
        nodes.run(SOON);

        nodes.handOver(next -> next.withSetting("limits.bundle-bytes", "16KiB"));
        nodes.received.clear();
        nodes.run(SOON);

        assertUnknown(large);
        assertThat(session.usable()).isFalse();
        assertThat(nodes.received).noneMatch(what -> what.frame().length() > 17_000);
    }
}
