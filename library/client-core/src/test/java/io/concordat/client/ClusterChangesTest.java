package io.concordat.client;

import static io.concordat.client.ChangingNodes.member;
import static io.concordat.client.ReceiptFixture.signer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.concordat.bytes.Bytes;
import io.concordat.change.ClusterMember;
import io.concordat.change.Configuration;
import io.concordat.change.EnrolledClient;
import io.concordat.change.Roster;
import io.concordat.change.internal.ChangeRules;
import io.concordat.change.internal.Objection;
import io.concordat.change.internal.Release;
import io.concordat.change.internal.Succession;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.change.internal.parts.Threshold;
import io.concordat.client.internal.change.ChangeRequests;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.client.internal.survey.Survey;
import io.concordat.config.Settings;
import io.concordat.error.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterChangesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration SOON = Duration.ofMillis(200);
    private static final MemberAddress FIFTH = new MemberAddress("h5", 1, 2);

    private ChangingNodes nodes;
    private ClientCore client;
    private ClusterChanges changes;

    @BeforeEach
    void startRaft() {
        start("raft");
    }

    private void start(String protocol) {
        nodes = new ChangingNodes(protocol, 4);
        client = nodes.client();
        changes = ChangeRequests.through(client);
    }

    private <T> T done(CompletableFuture<T> change, Duration within) {
        nodes.run(within);
        assertThat(change).isDone();
        return change.join();
    }

    private void assertFails(CompletableFuture<?> change, Duration within, ErrorCode code, String... words) {
        assertThatThrownBy(() -> done(change, within))
                .cause()
                .isInstanceOfSatisfying(
                        ClientException.class, e -> assertThat(e.code()).isEqualTo(code))
                .hasMessageContainingAll(words);
    }

    private CompletableFuture<Configuration> set(ClusterChanges by, String key) {
        return by.change(next -> next.withSetting(key, "1"), TIMEOUT);
    }

    @Test
    void aSilentMemberCannotVetoADateTolerance() {
        start("pbft");
        nodes.node(4).silent = true;

        assertThat(done(set(changes, "pbft.date-tolerance"), TIMEOUT).settings().values())
                .containsKey("pbft.date-tolerance");
    }

    @ParameterizedTest
    @CsvSource({"raft", "pbft"})
    void aMemberIsReplacedAndEachRepeatedStepChangesNothing(String protocol) {
        start(protocol);
        for (int i = 0; i < 2; i++) {
            ClusterMember added = done(changes.addLearner(signer(5).publicKey(), FIFTH, "", TIMEOUT), SOON);
            assertThat(added).isEqualTo(member(5, false));
        }
        for (int i = 0; i < 2; i++) {
            assertThat(done(changes.replace(1, 5, TIMEOUT), SOON).epoch()).isEqualTo(2);
            assertThat(done(changes.remove(1, TIMEOUT), SOON).epoch()).isEqualTo(2);
        }
        assertThat(Survey.numbers(nodes.present.roster().voters())).containsExactly(2, 3, 4, 5);
    }

    @ParameterizedTest
    @CsvSource({"remove", "replace", "edit"})
    void theClientKeyOfANamedMemberEndsWithIt(String way) {
        nodes.handOver(next -> named(named(next, 1, "a"), 2, "b").withMember(member(5, false)));
        Configuration now = done(
                switch (way) {
                    case "remove" -> changes.remove(2, TIMEOUT);
                    case "replace" -> changes.replace(2, 5, TIMEOUT);
                    default -> changes.change(next -> next.withoutMember(2), TIMEOUT);
                },
                SOON);

        assertThat(now.clients()).extracting(EnrolledClient::name).containsExactlyInAnyOrder("admin", "member-a");
        assertThat(now.roster().member(5).orElseThrow().name()).isEqualTo(way.equals("replace") ? "b" : "");
    }

    @Test
    void anUnnamedKeyEndsWithTheNodeThatTheCallerNamesForIt() {
        Map<Integer, Bytes> keys =
                Map.of(1, signer(101).publicKey(), 2, signer(102).publicKey());
        EnrolledClient first = new EnrolledClient("", signer(101).publicKey(), false);
        nodes.handOver(next -> withClient(
                withClient(next, first), new EnrolledClient("", signer(102).publicKey(), false)));

        Configuration now = done(changes.withClientKeysOfNodes(keys).remove(2, TIMEOUT), SOON);
        assertThat(now.clients())
                .containsExactlyInAnyOrder(first, new EnrolledClient("admin", ChangingNodes.ADMIN, true));
    }

    @Test
    void aSuccessorTakesThePlaceAndTheNameOfItsPredecessorOnly() {
        beginSuccessionOfTheFourth();
        assertFails(changes.replace(3, 5, TIMEOUT), SOON, ErrorCode.USAGE, "successor of node 4");

        Configuration now = done(changes.promote(5, TIMEOUT), SOON);
        assertThat(now.roster().members())
                .extracting(each -> each.node() + " " + each.host() + " " + each.name())
                .containsExactly("1 h1 ", "2 h2 ", "3 h3 ", "5 h4 d");
        assertThat(now.clients()).hasSize(1);
        assertThat(done(changes.replace(4, 5, TIMEOUT), SOON)).isEqualTo(now);
    }

    @Test
    void onlyVotersDecideWhyAChangeHasNoQuorum() {
        Roster roster = nodes.present.withMember(member(5, false)).roster();
        ClientException foreign = new ClientException(ErrorCode.WRONG_IDENTITY, "another key");

        assertThat(Survey.agreedRefusal(Map.of(5, foreign), roster, ErrorCode.NO_QUORUM))
                .isEqualTo(ErrorCode.NO_QUORUM);
        assertThat(Survey.agreedRefusal(Map.of(4, foreign), roster, ErrorCode.NO_QUORUM))
                .isEqualTo(ErrorCode.WRONG_IDENTITY);
    }

    @Test
    void aVoterGetsItsAddressBackWhenItsSuccessorIsRemoved() {
        Roster before = beginSuccessionOfTheFourth();
        assertThat(done(changes.remove(5, TIMEOUT), SOON).roster()).isEqualTo(before);
        assertThat(nodes.present.clients()).extracting(EnrolledClient::name).contains("member-d");
    }

    private Roster beginSuccessionOfTheFourth() {
        start("pbft");
        nodes.handOver(next -> named(next, 4, "d"));
        Roster before = nodes.present.roster();
        nodes.handOver(next -> Succession.begun(next, before.voter(4).orElseThrow(), 5)
                .withMember(member(5, false).at("h4", 1, 2)));
        assertThat(ChangeRules.violation(nodes.present, nodes.present.next())).isNull();
        return before;
    }

    private static Configuration named(Configuration next, int node, String name) {
        ClusterMember member = new ClusterMember(node, signer(node).publicKey(), true, "h" + node, 1, 2, name);
        return withClient(
                next.withMember(member),
                new EnrolledClient("member-" + name, signer(100 + node).publicKey(), false));
    }

    private static Configuration withClient(Configuration next, EnrolledClient added) {
        return next.withClients(
                Stream.concat(next.clients().stream(), Stream.of(added)).toList());
    }

    @Test
    void aMemberThatCannotFollowItsMoveCountsForNoQuorum() {
        nodes.handOver(next -> next.withoutMember(4));
        nodes.node(2).refusal = "NO_QUORUM";
        nodes.network.down.add(3);
        assertFails(
                changes.move(2, FIFTH, TIMEOUT),
                Duration.ofSeconds(4),
                ErrorCode.NO_QUORUM,
                "lose the quorum",
                "node 2");

        nodes.network.down.clear();
        assertThat(done(changes.move(2, FIFTH, TIMEOUT), Duration.ofSeconds(2)).epoch())
                .isEqualTo(2);
    }

    @Test
    void underPbftAMovedMemberAloneCanRefuseItsAddressAndTheFirstEpochStays() {
        start("pbft");
        nodes.node(2).refusal = "USAGE";
        assertFails(changes.move(2, FIFTH, TIMEOUT), SOON, ErrorCode.USAGE, "node 2");
        assertThat(nodes.present.epoch()).isZero();

        nodes.node(2).refusal = "";
        assertThat(done(changes.move(2, FIFTH, TIMEOUT), Duration.ofSeconds(1)).epoch())
                .isEqualTo(2);
    }

    @Test
    void twoAdministratorsBothGetTheirChange() {
        CompletableFuture<Configuration> other = set(ChangeRequests.through(nodes.client()), "b");

        Configuration mine = done(set(changes, "a"), Duration.ofMillis(500));

        assertThat(List.of(mine.epoch(), other.join().epoch())).containsExactlyInAnyOrder(1L, 2L);
        assertThat(nodes.present.settings().values()).containsOnlyKeys("a", "b");
    }

    @Test
    void aSilentMemberDelaysAChangeByLessThanASecond() {
        nodes.handOver(next -> next);
        done(changes.refresh(TIMEOUT), SOON);
        nodes.node(4).silent = true;

        assertThat(done(changes.remove(4, TIMEOUT), Duration.ofMillis(500)).epoch())
                .isEqualTo(2);
    }

    @Test
    void aChangeThatWouldLoseTheQuorumNamesTheMissingNode() {
        nodes.handOver(next -> next.withoutMember(4));
        nodes.network.down.add(3);

        assertFails(
                changes.remove(1, TIMEOUT), Duration.ofSeconds(3), ErrorCode.NO_QUORUM, "lose the quorum", "node 3");
        assertThat(nodes.present.epoch()).isEqualTo(1);
    }

    @Test
    void membersWhoseHandshakesTakeTooLongAreAwaited() {
        nodes.network.opens = false;
        CompletableFuture<Configuration> changed = changes.renew(Duration.ofSeconds(30));
        nodes.run(Duration.ofSeconds(9));
        nodes.network.opens = true;

        assertThat(done(changed, Duration.ofSeconds(5)).epoch()).isEqualTo(1);
    }

    @Test
    void membersThatAreSlowForSomeSecondsAreAwaited() {
        List.of(1, 2, 3, 4).forEach(node -> nodes.node(node).silent = true);
        CompletableFuture<Configuration> read = changes.configuration(TIMEOUT);
        CompletableFuture<Configuration> changed = set(changes, "a");
        nodes.run(Duration.ofSeconds(5));

        List.of(1, 2, 3, 4).forEach(node -> nodes.node(node).silent = false);

        assertThat(done(changed, Duration.ofSeconds(2)).epoch()).isEqualTo(1);
        assertThat(read).isCompleted();
    }

    @Test
    void aPromotionWaitsForTheLearnerAndShowsItsLag() {
        nodes.handOver(next -> next.withMember(member(5, false)));
        nodes.network.down.add(5);
        List<MemberProgress> seen = new ArrayList<>();
        CompletableFuture<Configuration> promoted =
                changes.onProgress(seen::add).promote(5, TIMEOUT);
        nodes.run(Duration.ofSeconds(3));
        nodes.network.down.clear();
        nodes.node(5).refusal = "NOT_READY";
        nodes.node(5).applied = 20;
        nodes.run(Duration.ofSeconds(1));
        assertThat(promoted).isNotDone();
        assertThat(seen).extracting(MemberProgress::lag).startsWith(-1L).endsWith(30L);

        nodes.node(5).refusal = "";

        assertThat(done(promoted, SOON).roster().voter(5)).isPresent();
    }

    @Test
    void aLearnerThatNeverCatchesUpIsNamedAtTheDeadline() {
        nodes.handOver(next -> next.withMember(member(5, false)));
        nodes.node(5).refusal = "NOT_READY";

        assertFails(
                changes.promote(5, Duration.ofSeconds(1)),
                Duration.ofMillis(1_100),
                ErrorCode.NOT_READY,
                "node 5: its own reason");
    }

    @Test
    void aFinalRefusalEndsTheChangeAtOnce() {
        nodes.node(2).refusal = "WRONG_CONFIGURATION";

        assertFails(set(changes, "a"), SOON, ErrorCode.WRONG_CONFIGURATION, "node 2: its own reason");
    }

    @Test
    void oneByzantineMemberCannotBlockOrSpoilAChange() {
        start("pbft");
        nodes.handOver(next -> next);
        nodes.node(1).claims = 1;

        assertThat(done(set(changes, "a"), Duration.ofSeconds(1)).epoch()).isEqualTo(2);
    }

    @Test
    void theFirstChangeNamesANodeThatCannotChangeUnlessItIsRemoved() {
        nodes.node(3).unchanging = true;

        assertFails(changes.upgrade(TIMEOUT), SOON, ErrorCode.WRONG_VERSION, "node 3", "cannot change");
        assertThat(done(changes.remove(3, TIMEOUT), SOON).epoch()).isEqualTo(1);
    }

    @Test
    void theFirstChangeNeedsEqualFilesButNotEqualAddresses() {
        nodes.node(1).files = own -> own.withClients(List.of());
        assertFails(set(changes, "a"), SOON, ErrorCode.WRONG_CONFIGURATION, "node 1 has other client keys");

        nodes.node(1).files = own -> own.withMember(member(2, true).at("proxy", 7, 8));
        assertThat(done(set(changes, "a"), SOON).roster().member(2)).contains(member(2, true));
    }

    @Test
    void oneByzantineMemberCannotVetoTheFirstChangeOfSeveralAdministrators() {
        start("pbft");
        EnrolledClient second = new EnrolledClient("second", signer(101).publicKey(), true);
        nodes.present = Configuration.first(
                nodes.present.roster(),
                withClient(nodes.present, second).clients(),
                nodes.present.groups(),
                Settings.of(Map.of(Threshold.KEY, "2")),
                Revisions.APPROVALS);
        nodes.node(1).files = own -> own.withClients(List.of());
        nodes.node(2).files = own -> own.withClients(List.of(second));
        assertFails(set(changes, "a"), SOON, ErrorCode.WRONG_CONFIGURATION, "node 1 has other client keys");

        nodes.node(2).files = own -> own;
        assertFails(set(changes, "a"), SOON, ErrorCode.TIMEOUT, "1 of 2 approvals");
        nodes.approvals.put(second.key(), nodes.approvals.get(ChangingNodes.ADMIN));
        assertThat(done(set(changes, "a"), SOON).epoch()).isEqualTo(1);
    }

    @Test
    void theSwitchToPbftIsRefusedWhileStatesDiffer() {
        nodes.node(3).state = "other";
        assertFails(
                changes.setProtocol("pbft", TIMEOUT),
                SOON,
                ErrorCode.VERIFICATION_FAILED,
                "'main'",
                "[[1, 2, 4], [3]]");

        nodes.node(3).state = "equal";
        assertThat(done(changes.setProtocol("PBFT", TIMEOUT), SOON).roster().byzantine())
                .isTrue();
    }

    @Test
    void anUpgradeTakesTheNewestVersionThatAllVotersHave() {
        for (int node = 1; node <= 4; node++) {
            nodes.node(node).versions = node == 2 ? List.of("1", "2") : List.of("1", "2", "3");
        }
        for (int i = 0; i < 2; i++) {
            Configuration upgraded = done(changes.upgrade(TIMEOUT, UpgradeOption.PARTIAL), SOON);
            assertThat(upgraded.groups().get(0).versions()).containsExactly("2");
            assertThat(upgraded.epoch()).isEqualTo(1);
        }
    }

    @Test
    void theVotersThatHoldAVersionBackAreNamed() {
        for (int node = 1; node <= 4; node++) {
            nodes.node(node).versions = node == 2 ? List.of("1", "2") : List.of("1", "2", "3");
        }
        assertFails(changes.upgrade(TIMEOUT), SOON, ErrorCode.WRONG_VERSION, "nothing was changed", "nodes [2]");
        assertThat(nodes.present.epoch()).isZero();
        done(changes.upgrade(TIMEOUT, UpgradeOption.PARTIAL), SOON);
        assertThat(done(changes.heldBack(TIMEOUT), SOON))
                .singleElement()
                .asString()
                .startsWith("version 3 of ")
                .endsWith("is not active: the nodes [2] do not have it");

        nodes.node(2).versions = List.of("1", "2", "3");
        assertThat(done(changes.heldBack(TIMEOUT), SOON)).isEmpty();
    }

    @Test
    void aPlanShowsWhatAnUpgradeWouldActivateAndChangesNothing() {
        for (int node = 1; node <= 4; node++) {
            nodes.node(node).revision = node == 3 ? 3 : 4;
            nodes.node(node).versions = List.of("1", "2");
        }

        UpgradePlan plan = done(changes.planUpgrade(TIMEOUT), SOON);

        assertThat(plan.activates()).isTrue();
        assertThat(plan.upgraded().revision()).isEqualTo(3);
        assertThat(plan.upgraded().groups().get(0).versions()).containsExactly("2");
        assertThat(plan.heldBack()).containsExactly("engine revision 4 is not active: the nodes [3] do not have it");
        assertThat(nodes.present.epoch()).isZero();

        done(changes.upgrade(TIMEOUT, UpgradeOption.PARTIAL), SOON);
        assertThat(done(changes.planUpgrade(TIMEOUT), SOON).activates()).isFalse();
    }

    private void offerRevisionTenWithObjectionsOf(int... objecting) {
        IntStream.rangeClosed(1, 4).forEach(node -> nodes.node(node).revision = 10);
        for (int node : objecting) {
            nodes.node(node).objections = List.of(new Objection(0, "1", 10, "It misreads\nits map."));
        }
    }

    @Test
    void aVersionThatDoesWhatARevisionRefusesHoldsItBackUnlessItIsForced() {
        offerRevisionTenWithObjectionsOf(3);

        assertFails(
                changes.upgrade(TIMEOUT),
                SOON,
                ErrorCode.WRONG_VERSION,
                "engine revision 10 is not active",
                "version 1 of 'main'",
                "nodes [3]",
                "It misreads",
                "--force");
        assertThat(done(changes.heldBack(TIMEOUT), SOON))
                .singleElement()
                .asString()
                .doesNotContain("\n");
        assertThat(done(changes.upgrade(TIMEOUT, UpgradeOption.PARTIAL), SOON).revision())
                .isEqualTo(9);

        assertThat(done(changes.upgrade(TIMEOUT, UpgradeOption.FORCE), SOON).revision())
                .isEqualTo(10);
        assertThat(done(changes.heldBack(TIMEOUT), SOON)).isEmpty();
    }

    @Test
    void theNextVersionIsNotBlamedForTheMistakeOfTheActiveOne() {
        offerRevisionTenWithObjectionsOf(1, 2, 3, 4);
        IntStream.rangeClosed(1, 4).forEach(node -> nodes.node(node).versions = List.of("1", "2"));

        assertThat(done(changes.upgrade(TIMEOUT), SOON).revision()).isEqualTo(10);
    }

    @Test
    void underPbftItTakesMoreThanFMembersToHoldARevisionBack() {
        start("pbft");
        offerRevisionTenWithObjectionsOf(3);
        nodes.node(3).objections = List.of(nodes.node(3).objections.get(0), new Objection(0, "1", 10, "And again."));
        assertThat(done(changes.planUpgrade(TIMEOUT), SOON).upgraded().revision())
                .isEqualTo(10);

        offerRevisionTenWithObjectionsOf(4);
        assertThat(done(changes.planUpgrade(TIMEOUT), SOON).upgraded().revision())
                .isEqualTo(9);
    }

    @Test
    void aPlanNeedsTheReportOfEveryVoter() {
        nodes.node(2).unchanging = true;
        assertFails(changes.planUpgrade(TIMEOUT), SOON, ErrorCode.WRONG_VERSION, "node 2", "cannot change");

        nodes.node(2).silent = true;
        assertFails(changes.planUpgrade(TIMEOUT), TIMEOUT, ErrorCode.NO_QUORUM, "all voters", "node 2");
    }

    @Test
    void aNodeNamesItsReleaseAndItsCodeIfItCanChange() {
        nodes.node(1).unchanging = true;
        nodes.node(3).release = "0.14.0";
        nodes.node(3).revision = 4;
        nodes.node(3).versions = List.of("1", "2");

        assertThat(done(changes.versions(1, TIMEOUT), SOON))
                .isEqualTo(new NodeVersions(1, Release.NUMBER, 2, 2, List.of()));
        assertThat(done(changes.versions(3, TIMEOUT), SOON))
                .isEqualTo(new NodeVersions(
                        3, "0.14.0", 2, 4, List.of(new CodeVersion("main", "counter", "1", List.of("1", "2")))));
    }

    @Test
    void aGroupNeedsItsCodeOnAllVoters() {
        assertFails(changes.addGroup("ledger", List.of(), TIMEOUT), SOON, ErrorCode.WRONG_VERSION, "[1, 2, 3, 4]");

        Configuration added = done(changes.addGroup("more", List.of("counter"), TIMEOUT), SOON);

        assertThat(added.group(1).orElseThrow().since()).isEqualTo(1);
    }

    @Test
    void mistakesAreRefusedWithTheirReason() {
        assertFails(changes.remove(9, TIMEOUT), SOON, ErrorCode.NO_SUCH_NODE, "[1, 2, 3, 4]");
        assertFails(changes.rotateKey(9, TIMEOUT), SOON, ErrorCode.NO_SUCH_NODE, "[1, 2, 3, 4]");
        assertFails(changes.replace(1, 2, TIMEOUT), SOON, ErrorCode.USAGE, "is already a voter");
        assertFails(changes.revokeClient(ChangingNodes.ADMIN, TIMEOUT), SOON, ErrorCode.USAGE, "no administrator");
        done(changes.addClient(new EnrolledClient("second", signer(101).publicKey(), true), TIMEOUT), SOON);
        assertFails(changes.revokeClient(ChangingNodes.ADMIN, TIMEOUT), SOON, ErrorCode.USAGE, "its own key");
        assertThat(nodes.present.epoch()).isEqualTo(1);
    }

    @Test
    void aRotatedKeyIsTheOneThatTheNodeHasDrawn() {
        Configuration rotated = done(changes.rotateKey(2, TIMEOUT), SOON);

        assertThat(rotated.roster().member(2))
                .contains(member(2, true).withKey(signer(52).publicKey()));
    }

    @Test
    void anUnansweredChangeIsUnknownAndADecidedOneSaysSo() {
        nodes.losesChanges = true;
        assertFails(set(changes, "a"), TIMEOUT.plus(SOON), ErrorCode.TIMEOUT, "may still take effect");

        nodes.losesChanges = false;
        nodes.settles = false;
        assertFails(set(changes, "a"), TIMEOUT.plus(SOON), ErrorCode.TIMEOUT, "epoch 1 is decided");
    }

    @Test
    void theLagOfANewMemberDoesNotCountTheIndexesBelowTheFloor() {
        nodes.handOver(next -> next.withMember(member(5, false)).withSetting("restore.floor", "47"));
        nodes.node(5).applied = 0;

        assertThat(done(changes.members(TIMEOUT), SOON))
                .extracting(MemberProgress::lag)
                .endsWith(3L);
    }

    @Test
    void membersShowRoleEpochAndLag() {
        nodes.handOver(next -> next.withMember(member(5, false)));
        nodes.node(5).applied = 8;
        nodes.network.down.add(2);

        assertThat(done(changes.members(TIMEOUT), SOON))
                .extracting(each -> each.member().voter(), MemberProgress::epoch, MemberProgress::lag)
                .containsExactly(
                        tuple(true, 1L, 0L),
                        tuple(true, -1L, -1L),
                        tuple(true, 1L, 0L),
                        tuple(true, 1L, 0L),
                        tuple(false, 1L, 42L));
    }

    @Test
    void closingTheClientEndsAWaitingChange() {
        nodes.settles = false;
        CompletableFuture<Configuration> waiting = set(changes, "a");
        nodes.run(SOON);

        client.close();

        assertFails(waiting, SOON, ErrorCode.TIMEOUT, "closed");
    }
}
