package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Condition;
import io.concordat.runtime.internal.StatusConditions;
import io.concordat.simulation.internal.cluster.SimulatedNode;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A backup whose clock is wrong stays ready, but operators must not count on its vote. */
class RefusedDatesTest {
    private static final long HOUR_MILLIS = 3_600_000;

    @Test
    void aBackupWarnsUntilItsClockIsRight() {
        ScriptedChanges script =
                ScriptedChanges.withGroups(ScriptedChanges.plan("pbft", 4, Map.of("pbft.date-tolerance", "5s")), 1);
        SimulatedNode primary = script.leader();
        SimulatedNode backup = script.cluster.node(primary.number % 4 + 1);

        backup.clock.jumpWall(HOUR_MILLIS);
        script.until("it warns", () -> againstTheVoteOf(backup).equals(Set.of(Condition.DATE_REFUSED)));
        assertThat(backup.host().orElseThrow().conditions()).isNotEmpty().allMatch(Condition::isWarning);
        assertThat(againstTheVoteOf(primary)).isEmpty();

        backup.clock.jumpWall(-HOUR_MILLIS);
        script.until("it votes again", () -> againstTheVoteOf(backup).isEmpty());
    }

    private static Set<String> againstTheVoteOf(SimulatedNode node) {
        return StatusConditions.againstItsVote(node.host().orElseThrow().metrics(0));
    }
}
