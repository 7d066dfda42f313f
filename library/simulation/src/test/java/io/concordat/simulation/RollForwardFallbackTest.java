package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.change.internal.parts.Revisions;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** In unusual cases, a member with a large store fetches the newest one, and says why. */
@Tag("slow")
class RollForwardFallbackTest {
    @Test
    void aResultThatDiffersFromTheConfirmedOneEndsTheRollForward() {
        ChangingStores cluster = new ChangingStores("raft");
        cluster.script.change(next -> next.withSetting("snapshot.every-commands", "1000"));
        cluster.write(10);
        cluster.script.pass(3_500);
        SimulatedNode away = cluster.follower();
        away.crash();
        PaddedStore store = cluster.storeOf(away);
        store.beforeCommand = () -> store.count++;
        cluster.change(2);
        away.start();
        cluster.awaitRemark(away, "its code gives another state");
        store.beforeCommand = () -> {};
        cluster.endsAfterTransfers(away, 1);
    }

    /** Its files would otherwise keep deleted values. */
    @Test
    void aDamagedBaseIsRemovedWithoutARestart() {
        ChangingStores cluster = new ChangingStores("raft");
        SimulatedNode away = cluster.leave();
        cluster.change(2);
        String ofBase = "000" + cluster.script.cluster.decisions.boundary(0, 3).index() + "-";
        PaddedStore store = cluster.storeOf(away);
        store.afterCheckpoint = name -> {
            if (name.contains(ofBase)) {
                store.delete(name);
            }
        };
        cluster.script.until("the others have removed that base", () -> {
            cluster.write(10);
            return cluster.others(away).stream()
                    .flatMap(node -> node.disk.folder(0).list().stream())
                    .noneMatch(file -> file.contains(ofBase));
        });
        away.start();
        cluster.awaitRemark(away, "its base is damaged");
        cluster.awaitRunning(away);
        cluster.write(30);
        assertThat(away.disk.folder(0).list()).noneMatch(file -> file.contains(ofBase));
        cluster.endsAfterTransfers(away, 1);
    }

    @Test
    void aNewRevisionRestartsTheTransfer() {
        ChangingStores cluster = new ChangingStores("raft", Revisions.NEWEST - 1, plan -> {});
        SimulatedNode added = cluster.join();
        cluster.script.change(next -> next.withRevision(Revisions.NEWEST));
        cluster.awaitRemark(added, "engine revision " + Revisions.NEWEST);
        cluster.endsAfterTransfers(added, 2);
    }

    @Test
    void aSwitchToPbftRestartsATransferThatRestsOnASingleOffer() {
        ChangingStores cluster = new ChangingStores("raft", Revisions.NEWEST, plan -> plan.nodes = 4);
        SimulatedNode added = cluster.join();
        cluster.script.change(next -> next.withProtocol("pbft"));
        cluster.awaitRemark(added, "has switched to pbft");
        cluster.endsAfterTransfers(added, 2);
    }

    @Test
    void aNewTransferRateAppliesAtOnce() {
        ChangingStores cluster = new ChangingStores("raft");
        SimulatedNode added = cluster.join();
        cluster.script.change(next -> next.withSetting("snapshot.transfer-rate", "64MiB"));
        cluster.awaitRemark(added, "snapshot.transfer-rate has changed");
        cluster.endsAfterTransfers(added, 2);
    }

    /** Members of release 0.12 keep no ended epochs either. */
    @Test
    void sourcesWithoutTheEntriesCostOneWastedTransfer() {
        ChangingStores cluster = new ChangingStores("raft");
        SimulatedNode added = cluster.join();
        cluster.change(2);
        cluster.others(added).forEach(node -> node.disk.faults().low = true);
        cluster.awaitRemark(added, "has not kept them");
        cluster.others(added).forEach(node -> node.disk.faults().low = false);
        cluster.script.until("the next transfer begins", () -> cluster.transfers() == 2);
        cluster.change(1);
        cluster.awaitRemark(added, "Pause the changes");
        cluster.endsAfterTransfers(added, 3);
        assertThat(cluster.storeOf(added).received).isEqualTo(2);
        assertThat(cluster.storeOf(added).mostCopies)
                .as("whole copies on its disk")
                .isEqualTo(1);
    }

    /** Only a base holds the configuration of its epoch. */
    @Test
    @Tag("nightly")
    void aRestartBeforeTheFirstBaseLosesASnapshotFromTheMiddleOfAnEpoch() {
        ChangingStores cluster = new ChangingStores("raft");
        SimulatedNode wiped = cluster.leave();
        cluster.script.pass(15_000);
        cluster.write(150);
        wiped.disk.wipe();
        wiped.lostState();
        wiped.start();
        cluster.script.until("a transfer begins", () -> cluster.transfers() > 0);
        cluster.change(1);
        // Over a local link, the whole roll-forward would fit between two looks at the member.
        cluster.script.cluster.network.distance(5 * ScriptedChanges.MILLI, 0);
        cluster.awaitRemark(wiped, "the missed entries");
        wiped.crash();
        wiped.start();
        cluster.awaitRemark(wiped, "has not stored all that it needs");
        cluster.endsAfterTransfers(wiped, 2);
    }

    @Test
    void anOutvotedMemberDoesNotRollForward() {
        ChangingStores cluster = new ChangingStores("raft");
        cluster.change(1);
        SimulatedNode outvoted = cluster.follower();
        outvoted.monitor.damage.inflict(1);
        cluster.write(5);
        cluster.script.until("it is outvoted", outvoted.monitor.damage::outvoted);
        cluster.script.isolate(outvoted, true);
        cluster.change(2);
        cluster.script.isolate(outvoted, false);
        cluster.awaitRemark(outvoted, "its state may differ");
        cluster.awaitRunning(outvoted);
        assertThat(cluster.storeOf(outvoted).received).isEqualTo(1);
        cluster.script.heals();
    }
}
