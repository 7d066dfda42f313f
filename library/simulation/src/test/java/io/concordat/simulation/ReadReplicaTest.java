package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.client.internal.change.Administration;
import io.concordat.pacing.internal.Overlap;
import io.concordat.simulation.internal.byzantine.ByzantineHosts;
import io.concordat.simulation.internal.clients.SimulatedClient;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.plan.SimulationPlan;
import io.concordat.transport.wire.ClientWire.StatusReply;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A learner serves the clients of a simulation, whose invariants check every answer and every change. */
class ReadReplicaTest {
    private ScriptedChanges script;
    private SimulatedNode replica;
    private SimulatedClient client;

    private void start(SimulationPlan plan) {
        script = new ScriptedChanges(
                plan.with(each -> {
                    each.listeners = true;
                    each.staleReads = true;
                }),
                cluster -> cluster.changes.groups() == 1 && cluster.changes.revision() >= 5);
        int number = script.addLearner();
        script.until(
                "the learner runs",
                () -> script.cluster.find(number).filter(SimulatedNode::up).isPresent());
        replica = script.cluster.find(number).orElseThrow();
        client = script.run.clients.get(0);
        script.until("the learner answers", () -> answers() > 0);
        script.run.clients.forEach(each -> each.rest(true));
        // Clients avoid a learner for a second after they have found it down.
        script.pass(1_200);
    }

    private long answers() {
        return script.cluster.invariants.learners.answersOf(replica.number);
    }

    private void write() {
        CompletableFuture<Outcome> written = new CompletableFuture<>();
        client.write(5_000 * MILLI, written::complete);
        if (!(script.await(written) instanceof Outcome.Reply)) {
            script.pass(100);
            write();
        }
    }

    /** Returns the milliseconds that it takes. */
    private long read() {
        long began = script.cluster.time.now();
        assertThat(script.await(beginRead())).isInstanceOf(Outcome.Reply.class);
        return (script.cluster.time.now() - began) / MILLI;
    }

    private CompletableFuture<Outcome> beginRead() {
        CompletableFuture<Outcome> answered = new CompletableFuture<>();
        client.readAt(replica.number, 10_000 * MILLI, answered::complete);
        return answered;
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void readsOfADistantReplicaDoNotWaitForEachOther(String protocol) {
        start(ScriptedChanges.plan(protocol));
        for (int voter = 1; voter < replica.number; voter++) {
            script.cluster.network.link(replica.number, voter).faults().delayNanos = 40 * MILLI;
        }
        script.pass(Overlap.MEMORY_NANOS / MILLI);
        long before = answers();

        assertThat(new SpacedCalls(script.cluster, this::beginRead).slowdown(2 * MILLI))
                .isLessThan(1.1);
        assertThat(answers() - before).isGreaterThan(80);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aReplicaIsCurrentAndTheVotersStandInWhileItIsCutOffOrDead(String protocol) {
        start(ScriptedChanges.plan(protocol));
        for (int i = 0; i < 10; i++) {
            write();
            long before = answers();
            assertThat(read()).isLessThan(100);
            assertThat(answers()).isGreaterThan(before);
        }
        followsAnIdleGroup();
        script.isolate(replica, true);
        write();
        read();
        script.pass(2_000);
        assertThat(read()).as("it is not ready by now").isLessThan(100);
        replica.crash();
        assertThat(read()).isLessThan(100);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aReplicaTakesRequestedSnapshotsAndRestartsFromThem(String protocol) {
        start(ScriptedChanges.plan(protocol));
        Administration operator = Administration.through(client.client());
        for (int i = 0; i < 2; i++) {
            write();
            long written = script.cluster.invariants.feed.newestChange();
            assertThat(script.await(operator.saveSnapshot(replica.number, written, Duration.ofSeconds(5))))
                    .isGreaterThanOrEqualTo(written);
        }

        replica.crash();
        replica.start();
        long before = answers();
        script.run.clients.forEach(each -> each.rest(false));
        script.until("the learner answers again", () -> answers() > before);
    }

    private void followsAnIdleGroup() {
        for (int i = 0; i < 3; i++) {
            script.pass(300 + 130 * i);
            write();
            script.pass(150);
            StatusReply status = script.await(client.client().status(replica.number, 0, Duration.ofSeconds(1)));
            assertThat(status.getAppliedIndex()).isGreaterThanOrEqualTo(script.cluster.invariants.feed.newestChange());
        }
    }

    @Test
    void aLyingVoterNeitherMakesReadsStaleNorHoldsThemUp() {
        start(ScriptedChanges.plan("pbft").with(each -> {
            each.byzantineNodes = 1;
            each.behaviours = ByzantineHosts.parse("forged-handover");
        }));
        for (int i = 0; i < 20; i++) {
            write();
            long before = answers();
            assertThat(read()).isLessThan(1_000);
            assertThat(answers()).isGreaterThan(before);
        }
    }

    @Test
    void aReplicaAccusesNoVoterThatAnswersARequestOfTheLastEpoch() {
        start(ScriptedChanges.plan("pbft"));
        long delay = 4_000;
        script.cluster.network.link(replica.number, 1).faults().delayNanos = delay * MILLI;
        script.pass(1_500); // it asks each voter in turn
        script.renew();
        script.pass(1_200);
        for (int voter = 2; voter <= 4; voter++) {
            script.cluster.network.link(voter, replica.number).faults().delayNanos = delay * MILLI;
        }
        write();
        script.pass(delay);
        StatusReply status = script.await(client.client().status(replica.number, 0, Duration.ofSeconds(1)));
        assertThat(status.getByzantineReports()).isZero();
    }

    @Test
    void aFrozenReplicaDoesNotDelayAChange() {
        start(ScriptedChanges.plan("raft"));
        replica.incarnation().freezeUntil(script.cluster.time.now() + 10_000 * MILLI);
        long began = script.cluster.time.now();
        script.renew();
        assertThat((script.cluster.time.now() - began) / MILLI).isLessThan(250);
    }
}
