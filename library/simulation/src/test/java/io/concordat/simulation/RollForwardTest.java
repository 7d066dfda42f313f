package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.change.internal.parts.Revisions;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.disk.SimulatedDisk;
import io.concordat.simulation.internal.plan.HandoverStep;
import io.concordat.simulation.internal.time.VirtualTime.Activity;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A member with a large store executes the epochs that it has missed. */
@Tag("slow")
class RollForwardTest {
    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aVoterThatMissesTheFirstChangeGetsTheEntries(String protocol) {
        ChangingStores cluster = new ChangingStores(protocol);
        SimulatedNode away = cluster.follower();
        away.crash();
        cluster.script.renew();
        away.start();
        cluster.endsAfterTransfers(away, 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aVoterThatMissesSeveralChangesNeedsNoTransfer(String protocol) {
        ChangingStores cluster = new ChangingStores(protocol);
        SimulatedNode away = cluster.follower();
        away.crash();
        cluster.change(3);
        away.start();
        cluster.endsAfterTransfers(away, 0);
    }

    /** A member that has restarted offers its store, but no longer confirms the rules of epoch 0. */
    @ParameterizedTest
    @CsvSource({"raft, 1", "pbft, 1", "raft, 2", "pbft, 2"})
    void theOrderInWhichTheOthersConnectCostsNoTransfer(String protocol, int changes) {
        ChangingStores cluster = new ChangingStores(protocol);
        SimulatedNode away = cluster.follower();
        away.crash();
        cluster.change(changes);
        cluster.restart(cluster.others(away).subList(0, 1));
        SimulatedNode late = cluster.others(away).get(1);
        cluster.script.cluster.network.link(away.number, late.number).faults().cut = true;
        cluster.script.cluster.network.link(late.number, away.number).faults().cut = true;
        away.start();
        cluster.script.pass(1_500);
        cluster.script.isolate(away, false);
        cluster.endsAfterTransfers(away, 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aNewMemberNeedsOneTransferWhileTheClusterChanges(String protocol) {
        ChangingStores cluster = new ChangingStores(protocol);
        SimulatedNode added = cluster.join();
        cluster.changeUntilItRuns(added);
        cluster.endsAfterTransfers(added, 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aWipedVoterNeedsOneTransferAndKeepsItsMarkOfStateLoss(String protocol) {
        ChangingStores cluster = new ChangingStores(protocol);
        SimulatedNode wiped = cluster.leave();
        wiped.disk.wipe();
        // Otherwise it would find the checkpoint of the others' snapshot in its own store.
        PaddedStore store = cluster.storeOf(wiped);
        store.checkpoints().forEach(store::delete);
        store.count = 0;
        wiped.lostState();
        wiped.start();
        cluster.script.until("a transfer begins", () -> cluster.transfers() > 0);
        cluster.change(2);
        assertEntersWithStateLoss(cluster, wiped);
        cluster.endsAfterTransfers(wiped, 1);
    }

    @Test
    void aRollbackThatTheOldReplicaHasNoticedOutlastsTheRollForward() {
        ChangingStores cluster = new ChangingStores("raft");
        SimulatedNode away = cluster.follower();
        cluster.script.change(next -> next.withSetting("snapshot.every-commands", "1000"));
        cluster.script.pass(1_000);
        away.crash();
        SimulatedDisk.Image older = away.disk.image();
        cluster.restart(List.of(away));
        cluster.script.pass(1_000);
        away.crash();
        away.disk.restore(older, false);
        away.lostState();
        cluster.change(2);
        away.start();
        assertEntersWithStateLoss(cluster, away);
        cluster.endsAfterTransfers(away, 0);
    }

    private static void assertEntersWithStateLoss(ChangingStores cluster, SimulatedNode node) {
        List<String> atEntry = new ArrayList<>();
        cluster.script.atFirst(HandoverStep.SWITCHING, entering -> {
            atEntry.add(ChangingStores.joining(node));
            cluster.script.isolate(node, true);
        });
        cluster.script.until(
                "its protocol starts",
                () -> node.monitor.replicationOf(cluster.script.epoch()).isPresent());
        assertThat(atEntry).singleElement().asString().contains("has executed the missed epochs");
        assertThat(node.monitor.status().stateLost()).isTrue();
        cluster.script.isolate(node, false);
    }

    /** Its store takes no snapshots, so the others keep only the entries after a newer one than it has. */
    @Test
    void itsOwnLogFillsInWhatTheOthersHaveDeleted() {
        ChangingStores cluster = new ChangingStores("raft");
        cluster.change(1);
        SimulatedNode away = cluster.follower();
        cluster.storeOf(away).refusesCheckpoints = true;
        cluster.write(50);
        cluster.script.pass(1_100);
        away.crash();
        cluster.storeOf(away).refusesCheckpoints = false;
        cluster.change(2);
        away.start();
        cluster.endsAfterTransfers(away, 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    @Tag("nightly")
    void aTransferThatTheProtocolHasBegunOutlastsChangesToo(String protocol) {
        ChangingStores cluster = new ChangingStores(protocol);
        SimulatedNode away = cluster.leave();
        cluster.script.pass(15_000); // until then the protocol keeps its log for the voter
        cluster.commandBytes = 20_000;
        cluster.write(80);
        cluster.commandBytes = 1;
        away.start();
        cluster.script.until("a transfer begins", () -> cluster.transfers() > 0);
        cluster.changeUntilItRuns(away);
        cluster.endsAfterTransfers(away, 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void crashesDuringTheRollForwardCostNoFurtherTransfer(String protocol) {
        ChangingStores cluster = new ChangingStores(protocol);
        SimulatedNode added = cluster.join();
        cluster.write(10);
        cluster.change(3);
        PaddedStore store = cluster.storeOf(added);
        List<Integer> crashes = new ArrayList<>(List.of(2, 25, 65));
        store.beforeCommand = () -> {
            if (crashes.remove((Integer) store.executions)) {
                cluster.script.cluster.time.after(0, null, Activity.CONTROL, () -> {
                    added.cutPower();
                    added.start();
                });
            }
        };
        cluster.awaitRunning(added);
        assertThat(crashes).isEmpty();
        cluster.endsAfterTransfers(added, 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void theStoreOfARunningMemberNeverGoesBack(String protocol) {
        ChangingStores cluster = new ChangingStores(protocol, Revisions.NEWEST, plan -> {
            plan.listeners = true;
            plan.staleReads = true;
        });
        cluster.script.change(next -> next.withSetting("snapshot.every-commands", "1000"));
        cluster.write(10);
        SimulatedNode away = cluster.follower();
        cluster.script.isolate(away, true);
        cluster.change(2);
        long applied = away.host().orElseThrow().metrics(0).getAppliedIndex();
        cluster.script.isolate(away, false);
        List<Long> atEntry = new ArrayList<>();
        cluster.script.atFirst(
                HandoverStep.SWITCHING,
                entering -> atEntry.add(away.host().orElseThrow().metrics(0).getAppliedIndex()));
        cluster.endsAfterTransfers(away, 0);
        assertThat(atEntry.get(0)).isGreaterThanOrEqualTo(applied);
        assertThat(cluster.storeOf(away).setbacks).isZero();
        assertThat(cluster.storeOf(away).executions).isEqualTo(cluster.storeOf(away).count);
    }

    /** Its links stay open. Sources that are silent for longer than a broken link lasts must not hold it. */
    @ParameterizedTest
    @CsvSource({"25000, 0", "60000, 1"})
    void aShortOutageDuringTheRollForwardCostsNoTransfer(int silentMillis, int transfers) {
        ChangingStores cluster = new ChangingStores("raft");
        SimulatedNode away = cluster.leave();
        cluster.change(3);
        away.start();
        cluster.awaitRemark(away, "the missed entries");
        cluster.script.isolate(away, true);
        cluster.script.pass(silentMillis);
        cluster.script.isolate(away, false);
        cluster.endsAfterTransfers(away, transfers);
    }

    @Test
    void anOrderlyStopProtectsEarlierResultsFromChangedCode() {
        ChangingStores cluster = new ChangingStores("raft");
        cluster.script.change(next -> next.withSetting("snapshot.every-commands", "1000"));
        cluster.write(10);
        SimulatedNode away = cluster.follower();
        away.stop(() -> {});
        cluster.script.until("it has stopped", () -> !away.up());
        PaddedStore store = cluster.storeOf(away);
        long atStop = store.count;
        store.beforeCommand = () -> store.count += store.count < atStop ? 1_000 : 0;
        cluster.change(2);
        away.start();
        cluster.endsAfterTransfers(away, 0);
    }

    @Test
    void aNewVersionRunsFromItsEpochOn() {
        ChangingStores cluster = new ChangingStores("raft");
        SimulatedNode away = cluster.follower();
        cluster.script.atFirst(HandoverStep.SIGNING, first -> cluster.script.isolate(away, true));
        cluster.script.change(next -> next.withGroup(next.groups().get(0).with(List.of(), List.of("1"))));
        cluster.write(10);
        cluster.change(2);
        cluster.script.isolate(away, false);
        cluster.endsAfterTransfers(away, 0);
    }
}
