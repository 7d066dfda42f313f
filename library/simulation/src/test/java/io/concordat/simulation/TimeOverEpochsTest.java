package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.MILLI;
import static io.concordat.simulation.ScriptedChanges.TIMEOUT;
import static io.concordat.simulation.ScriptedChanges.plan;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Outcome;
import io.concordat.client.internal.core.ClientCore;
import io.concordat.services.lock.HeldLock;
import io.concordat.services.lock.LockClient;
import io.concordat.services.lock.LockOptions;
import io.concordat.services.lock.LockRequest;
import io.concordat.simulation.internal.byzantine.ByzantineHosts;
import io.concordat.simulation.internal.clients.SimulatedClient;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.plan.HandoverStep;
import io.concordat.simulation.internal.plan.SimulationPlan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cluster time, leases and locks continue from epoch to epoch. */
@Tag("slow")
class TimeOverEpochsTest {
    /** The invariants compare cluster time with real time between any two batches, and ask all lock holders. */
    @Test
    void aFastPrimaryGainsNoTimeByTenChanges() {
        SimulationPlan plan = plan("pbft").with(p -> {
            p.services = true;
            p.byzantineNodes = 1;
            p.behaviours = ByzantineHosts.parse("false-clock");
        });
        ScriptedChanges script =
                new ScriptedChanges(plan, cluster -> cluster.services && cluster.byzantine.contains(1));

        for (int i = 0; i < 10; i++) {
            script.renew();
            script.pass(250);
        }

        assertThat(script.heals().byzantine().byBehaviour().get("false-clock").deviated())
                .isPositive();
    }

    @Test
    void aLockIsHeldWithoutAGapOverBothSwitches() {
        ScriptedChanges script = new ScriptedChanges(
                plan("raft", 4, Map.of()).with(p -> p.services = true), cluster -> cluster.services);
        ClientCore client = script.run.clients.get(0).client();
        HeldLock lock = script.await(new LockClient(client, LockOptions.ofTtl(Duration.ofSeconds(2)))
                .acquireAsync(LockRequest.exclusive("kept").as("holder")));

        for (String protocol : List.of("pbft", "raft")) {
            CompletableFuture<?> switched = script.administrator.change(next -> next.withProtocol(protocol), TIMEOUT);
            long until = script.cluster.time.now() + 3_000 * MILLI;
            script.until("a time to live has passed", () -> !lock.isHeld() || script.cluster.time.now() > until);

            assertThat(switched).isCompleted();
            assertThat(lock.isHeld()).as("held under " + protocol).isTrue();
        }
        script.await(lock.releaseAsync());
        script.heals();
    }

    /** The invariants compare every answer with the commands that were answered before the read began. */
    @Test
    void aLeaderThatIsCutOffAtTheEndOfItsEpochAnswersNoReadFromItsLease() {
        Map<String, String> leases = Map.of("raft.lease", "true", "raft.max-clock-drift", "1000");
        ScriptedChanges script = ScriptedChanges.withGroups(plan("raft", 3, leases), 1);
        SimulatedNode old = script.leader();
        SimulatedClient writer = script.run.clients.get(0);
        SimulatedClient reader = script.run.clients.get(1);
        script.pass(200);
        script.atFirst(HandoverStep.COLLECTING, first -> {
            for (SimulatedNode other : script.cluster.nodes) {
                script.cluster.network.link(other.number, old.number).faults().cut = true;
            }
        });
        CompletableFuture<?> unused = script.administrator.change(next -> next.withoutMember(old.number), TIMEOUT);
        script.until(
                "the others have the certificate",
                () -> script.cluster.epochs.history().epoch() == 1);
        assertThat(old.monitor.leads()).isTrue();
        List<Outcome> outcomes = new ArrayList<>();

        writer.write(TIMEOUT.toNanos(), written -> reader.read(TIMEOUT.toNanos(), outcomes::add));

        script.until("the read ends", () -> !outcomes.isEmpty());
        assertThat(outcomes).singleElement().isInstanceOf(Outcome.Reply.class);
        script.heals();
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aDeadFirstNodeCostsTheNewEpochNoTimeout(String protocol) {
        ScriptedChanges script = ScriptedChanges.withGroups(plan(protocol), 1);
        script.cluster.node(1).crash();
        script.renew();
        long[] ended = new long[1];
        script.atFirst(HandoverStep.SIGNING, first -> ended[0] = script.cluster.time.now());

        script.renew();

        assertThat(Duration.ofNanos(script.cluster.time.now() - ended[0])).isLessThan(Duration.ofMillis(400));
        script.heals();
    }
}
