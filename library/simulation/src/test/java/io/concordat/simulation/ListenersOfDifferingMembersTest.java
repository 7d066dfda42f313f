package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Changes;
import io.concordat.api.Outcome;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.simulation.internal.monitor.ObservedChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One member has wrong changes. The invariants check the listeners of a client and of all members. */
@Tag("slow")
class ListenersOfDifferingMembersTest {
    private static ScriptedChanges start(String protocol, Map<String, String> settings) {
        return ScriptedChanges.withGroups(
                ScriptedChanges.plan(protocol, protocol.equals("raft") ? 3 : 4, settings)
                        .with(plan -> {
                            plan.listeners = true;
                            plan.staleReads = true;
                        }),
                1);
    }

    private static void awaitListener(ScriptedChanges script) {
        long newest = script.cluster.invariants.feed.newestChange();
        script.until(
                "the client has all changes", () -> script.run.clients.get(0).listenedThrough() >= newest);
    }

    @Test
    void aClientMissesNothingIfTheMemberIsLostBeforeItsRepair() {
        ScriptedChanges script = start("raft", Map.of());
        awaitListener(script);
        SimulatedNode leader = script.leader();
        script.until("it hides a batch", () -> {
            leader.monitor.damage.inflict(1);
            return leader.monitor.changes.hidden() > 0;
        });
        script.pass(50);
        leader.crash();
        awaitListener(script);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aRepairIsAGapInTheMemberEvenAfterARestart(String protocol) {
        ScriptedChanges script = start(protocol, Map.of("snapshot.every-commands", "1000000"));
        SimulatedNode node = script.leader();
        ObservedChanges changes = node.monitor.changes;
        node.monitor.damage.inflict(1);
        script.until("its listener has a gap", () -> changes.lastGap() > 0);
        long repairedAt = changes.lastGap();
        script.run.clients.forEach(client -> client.rest(true));
        awaitListener(script);
        script.pass(200);
        node.crash();
        node.start();
        script.until("it runs again", node.monitor::running);

        List<String> calls = new ArrayList<>();
        changes.feed().listen(repairedAt, new Changes.Listener() {
            @Override
            public void applied(Changes batch) {
                calls.add("changes");
            }

            @Override
            public void gap(long index) {
                calls.add("gap");
            }
        });
        script.until("a listener that was away is called", () -> !calls.isEmpty());
        assertThat(calls).startsWith("gap");
    }

    @Test
    void aClientOfAQuietGroupDoesNotWaitForAHeartbeat() {
        ScriptedChanges script = start("raft", Map.of("raft.election-timeout", "1s"));
        script.run.clients.forEach(client -> client.rest(true));
        script.pass(1_000);
        for (int i = 0; i < 5; i++) {
            CompletableFuture<Outcome> reply = new CompletableFuture<>();
            script.run.clients.get(0).write(ScriptedChanges.TIMEOUT.toNanos(), reply::complete);
            script.await(reply);
            long repliedAt = script.cluster.time.now();
            awaitListener(script);
            assertThat(script.cluster.time.now() - repliedAt).isLessThan(20 * ScriptedChanges.MILLI);
        }
    }
}
