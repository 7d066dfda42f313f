package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.bytes.Bytes;
import io.concordat.engine.internal.log.RecordFormat;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How long the others keep ended epochs for a member that has missed them. */
@Tag("slow")
class KeptEpochsTest {
    /** The others restart before the first snapshot of their epoch, and take none before they free the entries. */
    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void theyOutlastRestartsAndAreFreedWhenTheVoterIsBack(String protocol) {
        ChangingStores cluster = new ChangingStores(protocol);
        SimulatedNode away = cluster.leave();
        cluster.change(2);
        cluster.script.renew();
        cluster.restart(cluster.others(away));
        cluster.script.pass(1_000);
        assertHeld(cluster, away, true);
        away.start();
        cluster.awaitRunning(away);
        cluster.script.pass(2_000);
        assertHeld(cluster, away, false);
        cluster.endsAfterTransfers(away, 0);
    }

    @Test
    void anAbsentVoterHasOneBudgetForAllEpochs() {
        ChangingStores cluster = new ChangingStores("raft");
        SimulatedNode away = cluster.leave();
        cluster.commandBytes = 10_000;
        cluster.write(30);
        cluster.change(2);
        assertHeld(cluster, away, true);
        cluster.change(1);
        cluster.script.pass(2_000);
        assertHeld(cluster, away, false);
        away.start();
        cluster.awaitRemark(away, "has not kept them");
        cluster.endsAfterTransfers(away, 1);
    }

    @Test
    void restartsDoNotRenewTheBudget() {
        ChangingStores cluster = new ChangingStores("raft");
        SimulatedNode away = cluster.leave();
        cluster.commandBytes = 10_000;
        for (int i = 0; i < 3; i++) {
            cluster.change(1);
            cluster.restart(cluster.others(away));
        }
        assertHeld(cluster, away, true);
        cluster.change(1);
        cluster.script.pass(2_000);
        assertHeld(cluster, away, false);
    }

    /** This also ends the roll-forward of a member that executes more slowly than the others. */
    @Test
    @Tag("nightly")
    void aTransferKeepsAsMuchAsTheStoreHasAndNoMore() {
        ChangingStores cluster = new ChangingStores("raft");
        cluster.script.change(next -> next.withSetting("snapshot.transfer-rate", "128KiB"));
        SimulatedNode added = cluster.join();
        cluster.commandBytes = 200_000;
        cluster.change(2);
        cluster.script.pass(2_000);
        assertHeld(cluster, added, true);
        cluster.change(1);
        cluster.script.pass(2_000);
        assertHeld(cluster, added, false);
    }

    @Test
    void aNewMemberMayTakeLongToRestartDuringItsRollForward() {
        ChangingStores cluster = new ChangingStores("raft");
        SimulatedNode added = cluster.join();
        cluster.write(10);
        cluster.change(2);
        PaddedStore store = cluster.storeOf(added);
        cluster.script.until("the roll-forward begins", () -> store.executions > 0);
        added.crash();
        cluster.script.pass(45_000);
        assertHeld(cluster, added, true);
        added.start();
        cluster.endsAfterTransfers(added, 1);
    }

    @Test
    void aVolumeThatRunsLowFreesThem() {
        ChangingStores cluster = new ChangingStores("raft");
        SimulatedNode away = cluster.leave();
        cluster.change(2);
        assertHeld(cluster, away, true);
        cluster.others(away).forEach(node -> node.disk.faults().low = true);
        cluster.script.pass(1_000);
        assertHeld(cluster, away, false);
    }

    /** Whether the others have the first entry of epoch 2. A purge relies on their status to tell. */
    private static void assertHeld(ChangingStores cluster, SimulatedNode away, boolean expected) {
        long index = cluster.script.cluster.decisions.boundary(0, 2).index() + 1;
        Bytes key = RecordFormat.key(0, RecordKind.BATCH, index);
        for (SimulatedNode node : cluster.others(away)) {
            assertThat(node.disk.image().content().containsKey(key))
                    .as("on disk %d", node.number)
                    .isEqualTo(expected);
            assertThat(node.host().orElseThrow().metrics(0).getFirstIndex() <= index)
                    .as("reported")
                    .isEqualTo(expected);
        }
    }
}
