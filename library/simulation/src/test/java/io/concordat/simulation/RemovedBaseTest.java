package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.plan;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.change.internal.parts.Revisions;
import io.concordat.engine.internal.snapshot.SnapshotStore;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The base of an epoch goes when newer snapshots exist, and members enter the epoch with one of those. */
@Tag("slow")
class RemovedBaseTest {
    private static ScriptedChanges cluster(String protocol) {
        Map<String, String> often = Map.of("snapshot.every-commands", "5", "pbft.checkpoint-interval", "8");
        return new ScriptedChanges(
                plan(protocol, protocol.equals("raft") ? 3 : 4, often),
                cluster -> cluster.changes.groups() == 1 && cluster.changes.revision() == Revisions.NEWEST);
    }

    private static SnapshotStore snapshots(SimulatedNode node) {
        try {
            return SnapshotStore.open(node.disk.folder(0));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean isPast(SimulatedNode node, long boundary) {
        return snapshots(node).manifests().stream()
                        .filter(each -> each.index() > boundary)
                        .count()
                >= 2;
    }

    private static boolean hasBase(SimulatedNode node, long boundary) {
        return snapshots(node).manifests().stream().anyMatch(each -> each.index() == boundary);
    }

    /** Returns the index of the base. */
    private static long changeWithout(ScriptedChanges script, SimulatedNode away) {
        away.crash();
        script.renew();
        script.renew();
        return script.cluster.epochs.history().boundary(script.epoch()).index();
    }

    private static void awaitRemoval(ScriptedChanges script, SimulatedNode away, long boundary) {
        script.until("no member has the base", () -> {
            script.pass(100);
            return script.cluster.nodes.stream()
                    .allMatch(node -> node.equals(away) || (isPast(node, boundary) && !hasBase(node, boundary)));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aMemberThatWasAwayEntersWithALaterSnapshotAndRestartsFromIt(String protocol) {
        ScriptedChanges script = cluster(protocol);
        SimulatedNode away = script.cluster.node(2);
        awaitRemoval(script, away, changeWithout(script, away));

        away.start();
        script.until("it runs in the last epoch", () -> away.runsIn(2));
        away.crash();
        away.start();

        script.heals();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void oneVoterIsEnoughForAWipedMemberToEnter(String protocol) {
        ScriptedChanges script = cluster(protocol);
        SimulatedNode wiped = script.cluster.node(2);
        awaitRemoval(script, wiped, changeWithout(script, wiped));
        wiped.disk.wipe();
        wiped.lostState();
        script.cluster.nodes.stream().filter(node -> node.number > 2).forEach(SimulatedNode::crash);

        wiped.start();

        script.until("it runs in the last epoch", () -> wiped.runsIn(2));
        assertThat(wiped.intact()).isFalse();
        script.heals();
    }

    @Test
    void aLearnerJoinsAfterTheBaseHasGone() {
        ScriptedChanges script = cluster("pbft");
        int number = script.addLearner();
        script.until("its node exists", () -> script.cluster.nodes.size() == number);
        SimulatedNode learner = script.cluster.node(number);
        awaitRemoval(script, learner, changeWithout(script, learner));

        learner.start();

        script.until("it runs in the last epoch", () -> learner.runsIn(3));
        script.heals();
    }
}
