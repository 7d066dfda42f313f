package io.concordat.engine.internal.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.KeyRange;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.ClusterMember;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.change.internal.upgrade.Hold;
import io.concordat.change.internal.upgrade.HoldEntry;
import io.concordat.change.internal.upgrade.HoldEntry.Vote;
import io.concordat.crypto.Verifier;
import io.concordat.engine.internal.state.MerkleState;
import io.concordat.error.ErrorCode;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GroupHoldTest {
    private static final Bytes CLUSTER = Bytes.wrap(new byte[16]);
    private static final Roster ROSTER = new Roster(
            "pbft",
            IntStream.rangeClosed(1, 4)
                    .mapToObj(node -> new ClusterMember(node, key(node), true, "", 0, 0, ""))
                    .toList());
    private static final Verifier VERIFIER = (key, message, signature) -> signature.equals(Bytes.concat(key, key));

    private final MerkleState state = new MerkleState();
    private final GroupHold hold = new GroupHold(state);

    GroupHoldTest() throws MalformedException {}

    private static Bytes key(int node) {
        return Hash.of(Bytes.utf8("node " + node)).bytes();
    }

    private static Hold.Certificate signed(long expires, int... nodes) {
        SortedMap<Integer, Bytes> signatures = new TreeMap<>();
        IntStream.of(nodes).forEach(node -> signatures.put(node, Bytes.concat(key(node), key(node))));
        return new Hold.Certificate(new Hold(Hash.ZERO, 1, expires, 50, true, List.of()), signatures);
    }

    private ErrorCode execute(int group, int node, HoldEntry entry, long now) {
        Bundle bundle = Bundle.change(
                new Bundle.Identity(CLUSTER, group, CLUSTER, key(node)), entry.encode(), header -> Bytes.EMPTY);
        EpochHistory history = new EpochHistory(CLUSTER, ROSTER).forGroup(group, 0);
        return hold.execute(bundle, HoldEntry.in(bundle), new ChangeJudge(history, VERIFIER), 7, now)
                .error();
    }

    private boolean holdsAfter(int node, long number, Hold.Certificate certificate) {
        execute(1, node, new Vote(number, certificate), 0);
        return hold.status().holdsAt(Long.MAX_VALUE);
    }

    @Test
    void theFirstGroupIsHeldForItsTimeAndThenAsksForABatch() throws MalformedException {
        assertThat(execute(0, 9, new HoldEntry.Begin(signed(900, 1, 2, 3, 4)), 100))
                .isNull();

        HoldStatus restarted = new GroupHold(state).status();
        assertThat(restarted.holdsAt(150)).isTrue();
        assertThat(restarted.holdsAt(151)).isFalse();
        assertThat(hold.deadline(100, 120)).isEqualTo(151);
        assertThat(hold.deadline(151, 120)).isEqualTo(120);
    }

    @Test
    void theTimeOfQueriesStandsStillUntilABatchHasRunTheTimersAgain() {
        Hold.Certificate all = signed(900, 1, 2, 3, 4);
        execute(1, 1, new Vote(Vote.holding(7), all), 90);
        execute(1, 2, new Vote(Vote.holding(7), all), 100);
        assertThat(hold.batchBegins(200, false)).isTrue();
        execute(1, 1, new Vote(Vote.ending(9), null), 200);
        execute(1, 2, new Vote(Vote.ending(9), null), 200);
        assertThat(hold.timeOfMachine(200)).isEqualTo(100);

        assertThat(hold.batchBegins(210, false)).isFalse();
        assertThat(hold.timeOfMachine(210)).isEqualTo(210);
    }

    @Test
    void theTimeOfQueriesStandsStillThroughTheUndatedFirstBatchOfAnEpoch() throws MalformedException {
        execute(0, 9, new HoldEntry.Begin(signed(900, 1, 2, 3, 4)), 100);
        hold.epochBegins();
        assertThat(hold.batchBegins(140, true)).isFalse();

        GroupHold restarted = new GroupHold(state);
        assertThat(restarted.timeOfMachine(140)).isEqualTo(100);
        assertThat(restarted.batchBegins(141, false)).isFalse();
        assertThat(new GroupHold(state).status()).isEqualTo(HoldStatus.NONE);
    }

    @Test
    void noReplayOrSecondHoldProlongsIt() {
        HoldEntry first = new HoldEntry.Begin(signed(900, 1, 2, 3, 4));
        HoldEntry second = new HoldEntry.Begin(signed(950, 1, 2, 3, 4));
        execute(0, 9, first, 100);
        assertThat(execute(0, 9, second, 140)).isEqualTo(ErrorCode.TIMEOUT);
        execute(0, 9, first, 160);
        assertThat(hold.status().holdsAt(160)).isFalse();

        assertThat(execute(0, 9, second, 160)).isNull();
        assertThat(execute(0, 9, first, 300)).isEqualTo(ErrorCode.TIMEOUT);
        assertThat(execute(0, 9, new HoldEntry.Begin(signed(960, 1, 2, 3, 4)), 961))
                .isEqualTo(ErrorCode.TIMEOUT);
    }

    /** A member of the last release takes such entries for malformed, and must keep the same state. */
    @Test
    void withoutTheSignatureOfEveryVoterNothingIsStored() {
        assertThat(execute(0, 9, new HoldEntry.Begin(signed(900, 1, 2, 3)), 100))
                .isNotNull();
        assertThat(execute(1, 1, new Vote(Vote.holding(7), signed(900, 1, 2, 3)), 100))
                .isNotNull();
        assertThat(execute(1, 1, new Vote(Vote.ending(7), null), 100)).isNotNull();
        assertThat(execute(1, 9, new Vote(Vote.holding(7), signed(900, 1, 2, 3, 4)), 100))
                .isNotNull();
        assertThat(state.count(KeyRange.all())).isZero();
    }

    @Test
    void oneLiarNeitherBeginsNorEndsTheHoldOfAnotherGroup() {
        Hold.Certificate all = signed(900, 1, 2, 3, 4);
        assertThat(holdsAfter(4, Vote.holding(7), all)).isFalse();
        assertThat(holdsAfter(1, Vote.holding(7), all)).isTrue();
        assertThat(holdsAfter(4, Vote.ending(1_000), null)).isTrue();
        assertThat(holdsAfter(2, Vote.ending(9), null)).isFalse();
        assertThat(holdsAfter(2, Vote.holding(7), all)).isFalse();
        assertThat(holdsAfter(4, Vote.holding(2_000), all)).isFalse();
    }
}
