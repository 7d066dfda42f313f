package io.concordat.engine.internal.replica.idle;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Bundle;
import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.engine.internal.replica.ContractNode;
import io.concordat.engine.internal.replica.ScriptedProtocol;
import io.concordat.engine.internal.replica.StepStage;
import io.concordat.transport.internal.Envelope;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When the engine lets a replica sleep whose protocol and peers would allow it. */
class QuiescenceTest {
    private static final Duration HEARTBEAT = Duration.ofMillis(100);

    private final StepStage stage = new StepStage();
    private final ContractNode node = new ContractNode(stage);
    private final ScriptedProtocol side = node.side();

    @AfterEach
    void stop() {
        node.host.stop(() -> {});
        stage.close();
    }

    /** Asleep, it would neither report that it is behind nor wake for a timer that these entries set. */
    @Test
    void aReplicaSleepsOnlyWhenItHasExecutedWhatIsCommitted() {
        node.lead(side);
        side.quiescent(HEARTBEAT.toNanos());
        LogEntry first = ContractNode.genesis(side);
        node.emit(side, ContractNode.apply(first));
        LogEntry slow = ContractNode.entry(ContractNode.SIDE, first, 1, List.of());
        node.emit(side, ContractNode.write(side.start().nextIoSeq(), slow));
        stage.hold("apply-side");
        node.emit(side, ContractNode.apply(slow));

        assertThat(ticksInTheFifthSecond()).isPositive();
        stage.release();
        assertThat(ticksInTheFifthSecond()).isZero();
    }

    @Test
    void aLeaderWithoutAQuorumStaysAwake() {
        node.lead(side);
        side.quiescent(HEARTBEAT.toNanos());
        node.emit(side, ContractNode.apply(ContractNode.genesis(side)));
        assertThat(ticksInTheFifthSecond()).isZero();

        node.transport.peers().disconnected(2, true);

        assertThat(ticksInTheFifthSecond()).isPositive();
    }

    @Test
    void aSleepingReplicaWakesForTheEndOfASession() {
        node.lead(side);
        side.quiescent(HEARTBEAT.toNanos());
        LogEntry first = ContractNode.genesis(side);
        Bundle.Identity client = new Bundle.Identity(
                ContractNode.CLUSTER, 1, ContractNode.session(ContractNode.CLIENT), ContractNode.CLIENT.publicKey());
        Bundle open = Bundle.open(
                client, Bytes.wrap(new byte[16]), Duration.ofSeconds(8).toNanos(), ContractNode.CLIENT::sign);
        LogEntry opened = ContractNode.entry(ContractNode.SIDE, first, 1, List.of(open));
        node.emit(side, ContractNode.write(side.start().nextIoSeq(), opened));
        node.emit(side, ContractNode.apply(first, opened));
        assertThat(ticksInTheFifthSecond()).isZero();
        int asleep = side.ticks().size();

        // The scripted cluster time stands still, so the eight seconds count from the moment it fell asleep.
        passHeartbeats(60);

        assertThat(side.ticks()).hasSizeGreaterThan(asleep);
    }

    @Test
    void theIdleMainGroupGetsOneTickPerHeartbeatAndNeverSleeps() {
        ScriptedProtocol main = node.main();
        node.lead(main);
        main.quiescent(HEARTBEAT.toNanos());
        node.emit(main, ContractNode.apply(ContractNode.genesis(main)));
        passHeartbeats(40);
        int before = main.ticks().size();

        passHeartbeats(10);

        assertThat(main.ticks()).hasSize(before + 10);
    }

    private int ticksInTheFifthSecond() {
        passHeartbeats(40);
        int before = side.ticks().size();
        passHeartbeats(10);
        assertThat(node.failures).isEmpty();
        return side.ticks().size() - before;
    }

    private void passHeartbeats(int count) {
        ByteWriter state = new ByteWriter(64).raw(ContractNode.SIDE.prefix()).u64(1);
        long hash = Hash.of(state.toBytes()).bytes().u64(0);
        SharedHeartbeat same = new SharedHeartbeat(hash, hash, new TreeMap<>(Map.of(1, hash)));
        GroupContext shared = new GroupContext(ContractNode.CLUSTER, SharedHeartbeat.GROUP, 0);
        Envelope.Route route =
                new Envelope.Route(shared, 2, 222, 1, side.start().incarnation());
        for (int i = 0; i < count; i++) {
            node.deliver(side, Envelope.seal(route, same, null));
            stage.advance(HEARTBEAT);
        }
    }
}
