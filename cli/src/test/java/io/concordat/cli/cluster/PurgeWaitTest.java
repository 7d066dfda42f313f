package io.concordat.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.change.internal.PurgeReport;
import io.concordat.change.internal.PurgeState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** A purge waits as long as a member advances, and says why. */
class PurgeWaitTest {
    private final List<String> said = new ArrayList<>();
    private Duration now = Duration.ZERO;
    private final PurgeWait wait =
            new PurgeWait(Duration.ofSeconds(15), () -> now.toNanos(), nanos -> now = now.plusNanos(nanos), said::add);

    private PurgeState await(Supplier<PurgeReport> member) {
        return wait.await(3, "group books", member, Duration.ofMinutes(1).toNanos());
    }

    @Test
    void aLargeStoreMayTakeHours() {
        PurgeState end = await(() -> now.toHours() < 2
                ? new PurgeReport(PurgeState.RUNNING, "rewrites its store", now.toMinutes())
                : PurgeReport.of(PurgeState.DONE));

        assertThat(end).isEqualTo(PurgeState.DONE);
        assertThat(said).hasSize(120).containsOnly("The purge of group books waits for node 3: it rewrites its store.");
    }

    @Test
    void aMemberWithoutProgressFailsItAfterMinutes() {
        assertThatThrownBy(() -> await(() -> new PurgeReport(PurgeState.RUNNING, "writes a snapshot", 7)))
                .hasMessageContainingAll("it writes a snapshot", "no progress for 3 minutes", "restart it");
    }

    @Test
    void aMemberThatIsBehindGetsTheTimeout() {
        assertThatThrownBy(() -> await(() -> PurgeReport.of(PurgeState.BEHIND))).hasMessageContaining("not caught up");
        assertThat(now).isEqualTo(wait.timeout);
    }

    @Test
    void anOlderSnapshotThatStaysIsReturnedForAWarning() {
        assertThat(await(() -> PurgeReport.of(PurgeState.OLD_SNAPSHOT))).isEqualTo(PurgeState.OLD_SNAPSHOT);
        assertThat(said).singleElement().asString().contains("node 3", "older snapshot");
    }

    @Test
    void aShortStepSaysNothing() {
        await(() -> PurgeReport.of(now.toSeconds() < 1 ? PurgeState.RUNNING : PurgeState.DONE));
        assertThat(said).isEmpty();
    }
}
