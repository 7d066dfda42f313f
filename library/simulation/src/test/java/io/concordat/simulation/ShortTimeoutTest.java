package io.concordat.simulation;

import static io.concordat.simulation.ScriptedChanges.plan;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.change.Configuration;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The shortest timeout of each protocol, in a cluster whose members are 240 ms of round trip apart. */
@Tag("slow")
class ShortTimeoutTest {
    @ParameterizedTest
    @CsvSource({"raft, raft.election-timeout, 50ms", "pbft, pbft.request-timeout, 100ms"})
    void itComesIntoForceAndIsTakenBackWhileAMemberIsDown(String protocol, String key, String value) {
        ScriptedChanges script = ScriptedChanges.withGroups(plan(protocol), 1);
        for (SimulatedNode from : script.cluster.nodes) {
            for (SimulatedNode to : script.cluster.nodes) {
                script.cluster.network.link(from.number, to.number).distance(120 * ScriptedChanges.MILLI, 0);
            }
        }
        script.change(next -> next.withSetting(key, value));
        script.cluster.node(1).crash();

        Configuration restored = script.change(next -> next.withSetting(key, "2s"));

        assertThat(restored.epoch()).isEqualTo(2);
        script.cluster.node(1).start();
        script.heals();
    }
}
