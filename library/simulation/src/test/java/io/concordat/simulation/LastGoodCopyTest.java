package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.faults.DamageSpread;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One of three Raft members has a damaged state, and another needs a snapshot. The state that it copies will win. */
@Tag("slow")
class LastGoodCopyTest {
    private ScriptedChanges script;
    private SimulatedNode damaged;
    private SimulatedNode healthy;
    private SimulatedNode lagging;

    private void startWithoutTheThird(String snapshotEvery) {
        Map<String, String> settings = Map.of(
                "snapshot.every-commands", snapshotEvery,
                "snapshot.trailing-log", "1B",
                "snapshot.transfer-rate", "64MiB");
        script = ScriptedChanges.withGroups(ScriptedChanges.plan("raft", 3, settings), 1);
        damaged = script.cluster.node(1);
        healthy = script.cluster.node(2);
        lagging = script.cluster.node(3);
        script.pass(100);
        rest(true);
        lagging.crash();
        script.pass(4_500);
    }

    private void rest(boolean rest) {
        script.run.clients.forEach(client -> client.rest(rest));
    }

    private void damage() {
        damaged.monitor.damage.inflict(1);
        DamageSpread.watch(script.cluster, damaged, 0, 1);
        rest(false);
        script.until("the state is damaged", () -> damaged.monitor.damage.present() == 1);
    }

    private void dispute() {
        startWithoutTheThird("5");
        damage();
        long damagedAt = applied(damaged);
        script.until("only snapshots cover the damage", () -> List.of(damaged, healthy).stream()
                .allMatch(node -> node.host().orElseThrow().metrics(0).getFirstIndex() > damagedAt));
        rest(true);
        script.pass(7_000);
    }

    private long applied(SimulatedNode node) {
        return script.cluster.invariants.execution.applied(node.number);
    }

    private static void restart(SimulatedNode node) {
        node.crash();
        node.start();
    }

    /** The order that the condition gives. */
    private void theAdviceRestoresTheHealthyState() {
        script.pass(8_000);
        assertThat(script.cluster.invariants.checks.violations()).isEmpty();
        assertThat(healthy.host().orElseThrow().conditions())
                .anyMatch(each -> each.message().contains("restart the ones that you trust"));
        long goal = applied(healthy);
        assertThat(applied(lagging)).as("it waits for a snapshot").isLessThan(goal);

        script.cluster.nodes.forEach(SimulatedNode::crash);
        healthy.start();
        lagging.start();
        script.until("the third has caught up", () -> applied(lagging) >= goal);
        damaged.start();

        script.until("all states are right", () -> script.cluster.nodes.stream()
                .allMatch(node -> node.intact() && !node.hasDamagedState()));
    }

    @Test
    void aDisputeOutlastsTheAbsenceOfTheHealthyMember() {
        dispute();
        lagging.start();

        healthy.crash();
        script.pass(12_000);
        healthy.start();

        theAdviceRestoresTheHealthyState();
    }

    @Test
    void membersThatAllRestartCompareBeforeTheyShare() {
        dispute();

        script.cluster.nodes.forEach(LastGoodCopyTest::restart);

        theAdviceRestoresTheHealthyState();
    }

    @Test
    void theBaseOfANewEpochIsComparedBeforeItIsShared() {
        startWithoutTheThird("1000000");
        script.renew();
        damage();
        rest(true);
        script.renew();

        script.cluster.network.link(healthy.number, lagging.number).faults().cut = true;
        script.cluster.network.link(lagging.number, healthy.number).faults().cut = true;
        lagging.start();
        script.pass(6_000);
        script.isolate(lagging, false);

        theAdviceRestoresTheHealthyState();
    }

    @Test
    void theDamagedMemberMayRestartAloneWhileTheThirdIsStopped() {
        dispute();

        healthy.crash();
        restart(damaged);
        script.pass(12_000);
        healthy.start();
        script.pass(7_000);
        lagging.start();

        theAdviceRestoresTheHealthyState();
    }

    /** The limit in the manual: to the members, this is the advice with the roles exchanged. */
    @Test
    void restartingTheDamagedMemberWhileTheHealthyOneIsDownChoosesItsState() {
        dispute();
        lagging.start();

        healthy.crash();
        restart(damaged);
        script.until("the third has copied it", () -> lagging.monitor.damage.present() == 1);
        healthy.start();

        script.until("the healthy state is replaced", () -> healthy.monitor.damage.present() == 1);
        assertThat(healthy.disk.folder(0).list()).anyMatch(file -> file.startsWith("aside-manifest"));
    }
}
