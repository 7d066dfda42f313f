package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.MILLI;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.simulation.internal.cluster.SimulatedNode;
import io.concordat.transport.Frame;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An idle group beside the first one sends nothing of its own, and still reacts to faults in time. */
@Tag("slow")
class SleepingGroupsTest {
    /** A cluster whose group 1 has no requests. */
    private static final class Idle {
        final ScriptedChanges script;
        long sentAt;

        Idle(String protocol) {
            script = new ScriptedChanges(
                    ScriptedChanges.plan(protocol).with(plan -> plan.clients = 1),
                    cluster -> cluster.changes.groups() == 2 && cluster.changes.idleGroups());
            script.run.clients.forEach(client -> client.rest(true));
            script.cluster.network.observe((from, to, frame) -> {
                script.cluster.sent(from, to, frame);
                if (frame.kind() == Frame.Kind.PEER && frame.group() == 1) {
                    sentAt = now();
                }
            });
            fallsAsleep();
        }

        long now() {
            return script.cluster.time.now();
        }

        /** Awake, a group sends heartbeats and fingerprints at least once a second. */
        void fallsAsleep() {
            sentAt = now();
            script.until("group 1 is silent", () -> now() - sentAt > 1_100 * MILLI);
        }

        List<SimulatedNode> leaders() {
            return script.cluster.nodes.stream()
                    .filter(node -> node.up() && node.monitor(1).leads())
                    .toList();
        }

        SimulatedNode leader() {
            assertThat(leaders()).hasSize(1);
            return leaders().get(0);
        }

        long nanosUntilAnotherLeads(SimulatedNode old) {
            long began = now();
            script.until("another node leads", () -> leaders().stream().anyMatch(node -> node.number != old.number));
            return now() - began;
        }

        long electionNanos() {
            return script.cluster.electionNanos(1);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aCrashedLeaderIsReplacedWithoutATimeoutAndTheRestSleepAgain(String protocol) {
        Idle idle = new Idle(protocol);
        SimulatedNode leader = idle.leader();

        leader.crash();

        assertThat(idle.nanosUntilAnotherLeads(leader)).isLessThan(400 * MILLI);
        idle.fallsAsleep();
    }

    @Test
    void aSilentLeaderIsReplacedWithinTheElectionTimeoutAndStepsDown() {
        Idle idle = new Idle("raft");
        SimulatedNode leader = idle.leader();

        idle.script.isolate(leader, true);

        assertThat(idle.nanosUntilAnotherLeads(leader))
                .isBetween(idle.electionNanos() * 3 / 4, 2 * idle.electionNanos());
        idle.script.pass(idle.electionNanos() / 2 / MILLI);
        assertThat(idle.leader()).isNotSameAs(leader);
    }

    @Test
    void aFollowerThatFallsSilentAndReturnsCausesNoElection() {
        Idle idle = new Idle("raft");
        SimulatedNode leader = idle.leader();
        long term = leader.monitor(1).term();
        SimulatedNode follower = idle.script.cluster.node(leader.number % 3 + 1);

        idle.script.isolate(follower, true);
        idle.script.pass(3 * idle.electionNanos() / MILLI);
        idle.script.isolate(follower, false);
        idle.fallsAsleep();

        assertThat(idle.leader()).isSameAs(leader);
        assertThat(leader.monitor(1).term()).isEqualTo(term);
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void aSleepingGroupFollowsAChangeAndSleepsInTheNextEpoch(String protocol) {
        Idle idle = new Idle(protocol);

        idle.script.renew();

        idle.script.until("all groups run in epoch 1", () -> idle.script.cluster.nodes.stream()
                .allMatch(node -> node.runsIn(1)));
        idle.fallsAsleep();
    }
}
