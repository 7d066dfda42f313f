package io.concordat.simulation;

import io.concordat.config.Settings;
import io.concordat.pbft.PbftFactory;
import io.concordat.raft.RaftFactory;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes stop in an orderly way at random, and continue from their saved states. */
@Tag("slow")
@Tag("seeds")
class StopSeedsTest {
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void savedStatesKeepAllResults(boolean pbft) {
        Simulation.of(pbft ? new PbftFactory() : new RaftFactory())
                .nodes(pbft ? 4 : 3)
                .faults("stop")
                .settings(Settings.of(Map.of("snapshot.every-commands", "1000000")))
                .time(Duration.ofSeconds(4))
                .seeds(1, Seeds.last(1, 100))
                .run()
                .orThrow();
    }
}
