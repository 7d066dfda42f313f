package io.concordat.engine.internal.replica.idle;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Hash;
import io.concordat.engine.internal.handover.EpochHost;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.TurnRule;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ElectionTurnTest {
    private static final long SECOND = 1_000_000_000;
    private static final int FIRST_WAITING = 16;

    private final ElectionTurns turns = new ElectionTurns(EpochHost.ELECTION_TURNS);
    private final List<Integer> granted = new ArrayList<>();
    private final List<ElectionTurn> replicas = IntStream.range(0, FIRST_WAITING + 3)
            .mapToObj(number -> new ElectionTurn(turns, ElectionTurnTest::rule, () -> granted.add(number)))
            .toList();

    private static TurnRule rule(Protocol.Role role) {
        return role == Protocol.Role.BACKUP ? TurnRule.TO_IDLE : TurnRule.TO_ELECT;
    }

    private boolean ticks(int replica, long seconds, int leader) {
        Protocol.Status status = new Protocol.Status(Protocol.Role.FOLLOWER, 1, leader, 0, 1, Hash.ZERO, 1, "", false);
        return replicas.get(replica).permits(seconds * SECOND, status, false);
    }

    private boolean backupTicks(int replica, long seconds, boolean idle) {
        Protocol.Status status = new Protocol.Status(Protocol.Role.BACKUP, 0, 1, 0, 1, Hash.ZERO, 1, "", false);
        return replicas.get(replica).permits(seconds * SECOND, status, idle);
    }

    private boolean sleeps(int replica, Protocol.Role role, AgreeingVoters agreement) {
        Protocol.Status status = new Protocol.Status(role, 1, 1, 0, 1, Hash.ZERO, 1, "", false);
        return replicas.get(replica).sleeps(0, status, agreement);
    }

    @Test
    void anIdlePbftReplicaBetweenViewsQueuesAgainAfterItsTurn() {
        Protocol.Status left = new Protocol.Status(Protocol.Role.BACKUP, 1, 0, 0, 1, Hash.ZERO, 1, "", false);
        assertThat(replicas.get(0).permits(59 * SECOND, left, true)).isTrue();
        assertThat(replicas.get(0).permits(60 * SECOND, left, true)).isFalse();
        assertThat(replicas.get(0).permits(61 * SECOND, left, false)).isTrue();
    }

    @Test
    void aTurnForAPeerThatFallsSilentIsGivenBackForTenSecondsInAll() {
        Protocol.Status backup = new Protocol.Status(Protocol.Role.BACKUP, 0, 1, 0, 1, Hash.ZERO, 1, "", false);
        ElectionTurn replica = replicas.get(FIRST_WAITING);
        replica.peerIsAwake(SECOND, backup);
        replica.peerStaysAwake(2 * SECOND);
        assertThat(backupTicks(FIRST_WAITING, 3, true)).isTrue();
        assertThat(backupTicks(FIRST_WAITING, 4, true)).isFalse();

        replica.peerIsAwake(5 * SECOND, backup);
        assertThat(backupTicks(FIRST_WAITING, 7, true)).isFalse();

        replica.peerIsAwake(8 * SECOND, backup);
        replica.peerStaysAwake(12 * SECOND);
        assertThat(backupTicks(FIRST_WAITING, 14, true)).isTrue();
    }

    @Test
    void anIdlePbftReplicaNeedsATurnAndOneWithWorkDoesNot() {
        assertThat(backupTicks(FIRST_WAITING, 1, true)).isFalse();
        assertThat(backupTicks(FIRST_WAITING, 1, false)).isTrue();
        replicas.get(0).release();
        assertThat(granted).containsExactly(FIRST_WAITING + 1);
    }

    @Test
    void aPbftReplicaThatCannotSleepGivesWayAndTicksOnUntilItHasSlept() {
        assertThat(backupTicks(0, 60, true)).isTrue();
        assertThat(granted).containsExactly(FIRST_WAITING);
        assertThat(backupTicks(0, 200, true)).isTrue();
        assertThat(sleeps(0, Protocol.Role.BACKUP, AgreeingVoters.QUORUM)).isFalse();
        assertThat(sleeps(0, Protocol.Role.BACKUP, AgreeingVoters.ALL)).isTrue();
        assertThat(backupTicks(0, 201, true)).isFalse();
    }

    @Test
    void aPbftReplicaFollowsAnAwakePeerOnceAndTheQueueWaitsForIt() {
        Protocol.Status left = new Protocol.Status(Protocol.Role.BACKUP, 1, 0, 0, 1, Hash.ZERO, 1, "", false);
        ElectionTurn follower = replicas.get(FIRST_WAITING + 1);
        follower.peerIsAwake(SECOND, left);
        assertThat(follower.permits(SECOND, left, true)).isTrue();
        replicas.get(FIRST_WAITING + 2).peerIsAwake(SECOND, left);
        replicas.get(0).release();
        assertThat(granted).isEmpty();

        assertThat(follower.permits(61 * SECOND, left, true)).isFalse();
        assertThat(granted).containsExactly(FIRST_WAITING);
        follower.peerIsAwake(62 * SECOND, left);
        assertThat(follower.permits(62 * SECOND, left, true)).isFalse();
    }

    @BeforeEach
    void allLookForALeader() {
        assertThat(IntStream.range(0, FIRST_WAITING + 2).filter(replica -> !ticks(replica, 0, 0)))
                .containsExactly(FIRST_WAITING, FIRST_WAITING + 1);
    }

    @Test
    void aTurnPassesOnWhenItsReplicaSleeps() {
        assertThat(ticks(0, 20, 2)).isTrue();
        assertThat(granted).isEmpty();
        assertThat(sleeps(0, Protocol.Role.FOLLOWER, AgreeingVoters.QUORUM)).isTrue();
        assertThat(granted).containsExactly(FIRST_WAITING);
        assertThat(ticks(FIRST_WAITING, 21, 0)).isTrue();
        assertThat(ticks(FIRST_WAITING + 1, 21, 0)).isFalse();
    }

    @Test
    void aLeaderSleepsUntilItHasATurnForAVoterThatDiffersAndWaitsBehindElections() {
        assertThat(sleeps(FIRST_WAITING, Protocol.Role.LEADER, AgreeingVoters.QUORUM))
                .isTrue();
        assertThat(ticks(FIRST_WAITING, 1, 1)).isTrue();
        replicas.get(0).release();
        replicas.get(1).release();
        assertThat(granted).as("elections come first").containsExactly(FIRST_WAITING + 1, FIRST_WAITING);

        assertThat(sleeps(FIRST_WAITING, Protocol.Role.LEADER, AgreeingVoters.QUORUM))
                .isFalse();
        assertThat(ticks(FIRST_WAITING + 2, 1, 0)).isFalse();
        assertThat(sleeps(FIRST_WAITING, Protocol.Role.LEADER, AgreeingVoters.ALL))
                .isTrue();
        assertThat(granted).endsWith(FIRST_WAITING + 2);
    }

    @Test
    void aReplicaWithALeaderTicksAndLeavesTheQueue() {
        assertThat(ticks(FIRST_WAITING, 1, 2)).isTrue();
        replicas.get(0).release();
        assertThat(granted).containsExactly(FIRST_WAITING + 1);
    }

    @Test
    void aReplicaThatAClientAsksForTicksWithoutATurn() {
        replicas.get(FIRST_WAITING).demanded(SECOND);
        assertThat(ticks(FIRST_WAITING, 2, 0)).isTrue();
        assertThat(ticks(FIRST_WAITING, 7, 0)).isFalse();
    }

    @Test
    void aReplicaThatFindsNoLeaderGivesWayAndGetsALongerTurn() {
        assertThat(ticks(0, 5, 0)).isFalse();
        replicas.get(1).release();
        replicas.get(2).release();
        assertThat(granted).containsExactly(FIRST_WAITING, FIRST_WAITING + 1, 0);
        assertThat(ticks(0, 6, 0)).isTrue();
        assertThat(ticks(1, 6, 0)).isFalse();
        assertThat(ticks(0, 15, 0)).isTrue();
        assertThat(ticks(0, 16, 0)).isFalse();
    }
}
