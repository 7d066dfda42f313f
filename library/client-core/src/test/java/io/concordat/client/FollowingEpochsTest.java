package io.concordat.client;

import static io.concordat.client.ChangingNodes.member;
import static io.concordat.client.ClientFixture.LONG;
import static io.concordat.client.ClientFixture.TTL;
import static io.concordat.client.ClientFixture.assertRefused;
import static io.concordat.client.ClientFixture.reply;
import static io.concordat.client.ClientFixture.submit;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.change.Configuration;
import io.concordat.change.Roster;
import io.concordat.client.internal.change.Administration;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.group.ServiceContext;
import io.concordat.client.internal.session.ClientSession;
import io.concordat.client.internal.session.SessionListener;
import io.concordat.error.internal.UnexpectedKey;
import io.concordat.protocol.ProtocolFactory.ReplyRule;
import io.concordat.transport.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FollowingEpochsTest {
    private static final Duration SOON = Duration.ofMillis(40);

    private final List<String> events = new ArrayList<>();
    private ChangingNodes nodes;
    private ClientCore client;

    private ClientSession start(String protocol) {
        nodes = new ChangingNodes(protocol, 4);
        return connect(SOON);
    }

    private ClientSession connect(Duration within) {
        client = nodes.client();
        CompletableFuture<ClientSession> opened = client.openSession(TTL, LONG, new SessionListener() {
            @Override
            public void event(long number, Bytes event) {
                events.add(event.toUtf8());
            }

            @Override
            public void lost(String code) {
                events.add("lost " + code);
            }
        });
        nodes.run(within);
        assertThat(opened).isCompleted();
        return opened.join();
    }

    private static Configuration withVoters(Configuration next, String protocol, int from, int to) {
        return next.withRoster(new Roster(
                protocol,
                IntStream.rangeClosed(from, to).mapToObj(n -> member(n, true)).toList()));
    }

    @ParameterizedTest
    @CsvSource({"raft,raft", "raft,pbft", "pbft,raft", "pbft,pbft"})
    void aPendingCommandIsSentToTheNewVotersAtOnceAndExecutedOnce(String before, String after) {
        ClientSession session = start(before);
        nodes.withholdsReplies = true;
        CompletableFuture<Outcome> pending = submit(session, "a");
        nodes.run(SOON);
        assertThat(pending).isNotDone();

        nodes.handOver(next -> withVoters(next, after, 5, 8));
        CompletableFuture<Outcome> later = submit(session, "b");
        nodes.run(SOON);

        assertThat(pending).isCompletedWithValue(reply("a!"));
        assertThat(later).isCompletedWithValue(reply("b!"));
        assertThat(nodes.executed).containsExactly("a", "b");
        assertThat(client.nodes()).containsExactly(5, 6, 7, 8);
        assertThat(nodes.network.wires(1)).isEmpty();
        assertThat(events).isEmpty();
    }

    @Test
    void aNewVoterThatWasNotReadyIsNotAskedFirst() {
        ClientSession session = start("raft");
        nodes.node(5).silent = true;
        nodes.handOver(next -> withVoters(next, "raft", 5, 7));

        CompletableFuture<Outcome> outcome = submit(session, "a");
        nodes.run(SOON);

        assertThat(outcome).isCompletedWithValue(reply("a!"));
    }

    @Test
    void aReadTakesTheFormOfTheProtocolThatAnswersIt() {
        nodes = new ChangingNodes("raft", 4);
        client = nodes.client();
        nodes.handOver(next -> next.withProtocol("pbft"));
        CompletableFuture<Outcome> ordered = client.query(Bytes.utf8("q"), 2, LONG);
        nodes.run(SOON);
        assertThat(ordered).isCompletedWithValue(reply("read in the log"));

        nodes.handOver(next -> withVoters(next, "raft", 3, 4));
        CompletableFuture<Outcome> plain = client.query(Bytes.utf8("q"), LONG);
        nodes.run(SOON);
        CompletableFuture<Outcome> atRemovedNode = client.query(Bytes.utf8("q"), 2, LONG);
        nodes.run(SOON);
        assertThat(plain).isCompletedWithValue(reply("read at the leader"));
        assertThat(atRemovedNode).isCompletedWithValue(reply("read at the leader"));
    }

    @Test
    void oneMemberCannotMakeAResultByNamingTheEarlierRaftEpoch() {
        ClientSession session = start("raft");
        nodes.handOver(next -> next.withProtocol("pbft"));
        nodes.run(SOON);
        nodes.node(1).claims = 0;
        nodes.withholdsReplies = true;

        CompletableFuture<Outcome> outcome = submit(session, "a");
        nodes.event(1, session.id(), 1, "false");
        nodes.run(Duration.ofSeconds(1));

        assertThat(outcome).isNotDone();
        assertThat(events).isEmpty();
    }

    @Test
    void answersOfTwoEpochsAndOfLearnersDoNotCountTogether() {
        ClientSession session = start("pbft");
        nodes.event(1, session.id(), 1, "false");
        nodes.run(SOON);
        nodes.handOver(next -> next.withMember(member(5, false)));
        nodes.run(SOON);
        CompletableFuture<?> connected = client.status(5, 0, LONG);
        nodes.run(SOON);
        assertThat(connected).isCompleted();

        nodes.event(2, session.id(), 1, "false");
        nodes.event(5, session.id(), 1, "false");
        nodes.event(3, session.id(), 1, "true");
        nodes.event(4, session.id(), 1, "true");
        nodes.run(SOON);

        assertThat(events).containsExactly("true");
    }

    @Test
    void aFalseEpochCostsAboutOneQuestionASecondAndNoTime() {
        ClientSession session = start("pbft");
        nodes.node(1).claims = 1;
        nodes.node(1).offers = nodes.update(withVoters(nodes.present.next(), "raft", 1, 1), List.of(1, 7, 8));

        for (int i = 0; i < 1_000; i++) {
            CompletableFuture<Outcome> outcome = submit(session, "a");
            nodes.run(Duration.ofMillis(10));
            assertThat(outcome).isCompletedWithValue(reply("a!"));
        }

        assertThat(client.epoch()).isZero();
        assertThat(nodes.received)
                .filteredOn(what -> what.frame().kind() == Frame.Kind.ADMIN)
                .hasSizeBetween(1, 30);
        nodes.handOver(next -> next.withProtocol("raft"));
        nodes.run(SOON);
        assertThat(client.epoch()).isEqualTo(1);
    }

    @Test
    void anEventOfAnUnverifiedEpochIsAskedForAgain() {
        ClientSession session = start("raft");
        nodes.received.clear();
        nodes.handOver(next -> next);
        FakeNodes.Wire before = nodes.network.wires(1).findFirst().orElseThrow();

        nodes.event(1, session.id(), 1, "granted");
        nodes.run(SOON);

        assertThat(events).isEmpty();
        assertThat(nodes.received)
                .anyMatch(what -> what.node() == 1
                        && what.wire() != before
                        && what.frame().kind() == Frame.Kind.BUNDLE
                        && what.bundle().kind() == Bundle.Kind.KEEP_ALIVE);
    }

    @ParameterizedTest
    @CsvSource({"raft", "pbft"})
    void aGroupThatIsOneEpochBehindIsAskedAgainSoon(String protocol) {
        ClientSession session = start(protocol);
        nodes.handOver(next -> next);
        nodes.run(SOON);
        IntStream.rangeClosed(1, 4).forEach(node -> nodes.node(node).claims = 0);
        CompletableFuture<Outcome> outcome = submit(session, "a");
        nodes.run(SOON);
        assertThat(outcome).isNotDone();

        IntStream.rangeClosed(1, 4).forEach(node -> nodes.node(node).claims = -1);
        nodes.run(Duration.ofMillis(250));

        assertThat(outcome).isCompletedWithValue(reply("a!"));
    }

    @ParameterizedTest
    @CsvSource({"raft", "pbft"})
    void oneOldAddressLeadsToTheNewestOfManyEpochs(String protocol) {
        nodes = new ChangingNodes(protocol, 4);
        for (int i = 0; i < 70; i++) {
            nodes.handOver(next -> withVoters(next, protocol, 4, 7));
        }
        nodes.network.down.addAll(List.of(1, 2, 3));

        CompletableFuture<Outcome> outcome = submit(connect(Duration.ofMillis(800)), "a");
        nodes.run(SOON);

        assertThat(outcome).isCompletedWithValue(reply("a!"));
        assertThat(client.history().configuration()).isEqualTo(nodes.present);
    }

    @Test
    void aKnownLearnerIsAskedWhenAllVotersAreGone() {
        ClientSession session = start("raft");
        nodes.handOver(next -> next.withMember(member(5, false)));
        nodes.run(SOON);
        IntStream.rangeClosed(1, 4).forEach(nodes.network::crash);
        nodes.handOver(next -> withVoters(next, "raft", 5, 5));

        CompletableFuture<Outcome> outcome = submit(session, "a");
        nodes.run(Duration.ofMillis(800));

        assertThat(outcome).isCompletedWithValue(reply("a!"));
    }

    @Test
    void withoutAnyKnownAddressTheErrorAsksForANewFile() {
        nodes = new ChangingNodes("raft", 3);
        nodes.network.down.addAll(List.of(1, 2, 3));

        CompletableFuture<Outcome> outcome = nodes.client().query(Bytes.utf8("q"), Duration.ofSeconds(1));
        nodes.run(Duration.ofSeconds(2));

        assertRefused(outcome, "NO_QUORUM");
        assertThat(outcome.join().toString()).contains("copy the file epochs", "restart the client");
    }

    @Test
    void aRevokedKeyIsNamedAlsoWhileOneMemberIsDown() {
        nodes = new ChangingNodes("raft", 3);
        nodes.network.rejection = "WRONG_IDENTITY";
        nodes.network.down.add(2);

        CompletableFuture<Outcome> outcome = nodes.client().query(Bytes.utf8("q"), LONG);
        nodes.run(Duration.ofMillis(200));

        assertRefused(outcome, "WRONG_IDENTITY");
    }

    @Test
    void unknownKeysAtAllAddressesAreBlamedOnAnotherCluster() {
        nodes = new ChangingNodes("raft", 3);
        nodes.network.rejection = "WRONG_IDENTITY";
        nodes.network.rejectionText = UnexpectedKey.message(Set.of(Bytes.utf8("old")), Bytes.utf8("new"));

        CompletableFuture<Outcome> outcome = nodes.client().query(Bytes.utf8("q"), LONG);
        nodes.run(Duration.ofMillis(200));

        assertRefused(outcome, "WRONG_IDENTITY");
        assertThat(outcome.join().toString()).contains("another cluster").doesNotContain("revoked", "addresses.toml");
    }

    @Test
    void aTransferUnderPbftSaysWhyTheMembersRefuseTheConnection() {
        nodes = new ChangingNodes("pbft", 4);
        nodes.network.rejection = "WRONG_IDENTITY";

        CompletableFuture<?> transfer = Administration.through(nodes.client()).transferLeadership(0, LONG);
        nodes.run(Duration.ofMillis(200));

        assertThat(transfer)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .havingCause()
                .withMessage("WRONG_IDENTITY: rejected");
    }

    @Test
    void aWaitingCommandThatNoLongerFitsIsRefusedAndTheSessionContinues() {
        ClientSession session = start("raft");
        nodes.withholdsReplies = true;
        for (String command : List.of("a", "b")) {
            CompletableFuture<Outcome> unused = submit(session, command);
            nodes.run(SOON);
        }
        CompletableFuture<Outcome> large = submit(session, "x".repeat(20_000));
        CompletableFuture<Outcome> small = submit(session, "c");

        nodes.handOver(next -> next.withSetting("limits.bundle-bytes", "16KiB"));
        nodes.run(SOON);

        assertRefused(large, "MALFORMED");
        assertThat(small).isCompletedWithValue(reply("c!"));
        assertThat(nodes.executed).containsExactly("a", "b", "c");
    }

    @Test
    void aReplyHasTheSurplusOfEveryEpochThatMayHaveExecutedItsCommand() {
        start("raft");
        ServiceContext context = ServiceContext.of(client);
        LongSupplier sentUnderRaft = context.surplusFromNow();
        assertThat(sentUnderRaft.getAsLong()).isZero();

        nodes.handOver(next -> next.withProtocol("pbft"));
        nodes.run(SOON);
        LongSupplier sentUnderPbft = context.surplusFromNow();
        nodes.handOver(next -> next.withProtocol("raft"));
        nodes.run(SOON);

        assertThat(sentUnderRaft.getAsLong()).isEqualTo(ReplyRule.MATCHING.surplusNanos());
        assertThat(sentUnderPbft.getAsLong()).isEqualTo(ReplyRule.MATCHING.surplusNanos());
        assertThat(context.surplusFromNow().getAsLong()).isZero();
    }
}
