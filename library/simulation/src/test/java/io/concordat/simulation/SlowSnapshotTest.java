package io.concordat.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.client.internal.change.Administration;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A large state takes seconds to write. Meanwhile further requests arrive, and a client repeats its own. */
class SlowSnapshotTest {
    @ParameterizedTest
    @ValueSource(strings = {"raft", "pbft"})
    void requestsWaitForTheSnapshotThatIsBeingWritten(String protocol) {
        Map<String, String> slow = Map.of(
                "snapshot.write-rate", "200B",
                "snapshot.every-commands", "100000",
                "snapshot.every-bytes", "64MiB",
                "pbft.checkpoint-interval", "16");
        ScriptedChanges script = ScriptedChanges.withGroups(ScriptedChanges.plan(protocol, 4, slow), 1);
        script.run.clients.forEach(each -> each.rest(true));
        Administration administration =
                Administration.through(script.run.clients.get(0).client());

        CompletableFuture<Long> first = administration.saveSnapshot(0, Duration.ofSeconds(30));
        script.pass(1_000);
        assertThat(first).isNotDone();
        CompletableFuture<Long> second = administration.saveSnapshot(0, Duration.ofSeconds(30));

        assertThat(script.await(first)).isPositive().isLessThanOrEqualTo(script.await(second));
    }
}
