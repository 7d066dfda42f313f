package io.concordat.jepsen.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.jepsen.history.EdnReader;
import io.concordat.jepsen.history.History;
import io.concordat.jepsen.history.HistoryEvent;
import io.concordat.jepsen.history.HistoryFile;
import io.concordat.jepsen.workload.ClusterWorkloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Real processes under real faults, in every build: 15 s of Raft, whose leader is killed and cut off.
 * All workloads on both protocols, side by side, are nightly.
 */
@Tag("slow")
class ShortRunTest {
    private static final Duration TIME = Duration.ofSeconds(Long.getLong("concordat.jepsen.short.seconds", 15));

    /** Far fewer than a quiet machine answers. */
    private static final int MIN_ANSWERED = 100;

    @RegisterExtension
    static final ClusterUnderTest RAFT = ClusterUnderTest.of("raft", 3).lasting(TIME);

    @RegisterExtension
    static final ClusterUnderTest PBFT = ClusterUnderTest.of("pbft", 4).lasting(TIME);

    @RegisterExtension
    static final ClusterUnderTest FOUR_OF_RAFT = ClusterUnderTest.of("raft", 4).lasting(TIME);

    @Test
    @Tag("smoke")
    void oneRunIsLinearizable() throws IOException {
        areLinearizable(List.of(run(RAFT.under("kill:leader,partition:leader"), "counter")));
    }

    @Tag("nightly")
    @ParameterizedTest(name = "{0}: raft under {1}, pbft under {2}")
    @CsvSource(
            delimiter = ' ',
            value = {
                "counter kill:leader,partition:leader kill:leader,partition",
                "lock pause,transfer,cpu,client-pause byzantine,client-pause",
                "shared-lock kill,client-crash partition,client-pause",
                "permits partition,client-pause kill,client-crash",
                "counter wipe,kill wipe,kill",
                "register restart,reset,snapshot pause:leader,reset,snapshot"
            })
    void areLinearizable(String workload, String onRaft, String onPbft) throws IOException {
        areLinearizable(List.of(run(RAFT.under(onRaft), workload), run(PBFT.under(onPbft), workload)));
    }

    @Tag("nightly")
    @ParameterizedTest(name = "{0}: {1} under {2}")
    @CsvSource(
            delimiter = ' ',
            value = {"counter raft members,settings,protocol,kill", "lock pbft members,settings,protocol,partition"})
    void changesAmongFaultsAreLinearizable(String workload, String protocol, String nemeses) {
        RunResult result = run((protocol.equals("raft") ? FOUR_OF_RAFT : PBFT).under(nemeses), workload)
                .join();
        result.assertLinearizable();
        for (String changing : List.of("members", "settings", "protocol")) {
            assertThat(result.counts().get(changing).signs()).as(changing).isPositive();
        }
    }

    @Tag("nightly")
    @Test
    void aStoppedLeaderCountsAsTestedEvenIfNoClientNoticesItsHandover() {
        RunResult result = run(RAFT.under("stop:leader"), "counter").join();
        result.assertLinearizable();
        assertThat(result.counts().get("stop").signs()).isPositive();
    }

    private static CompletableFuture<RunResult> run(ClusterUnderTest cluster, String workload) {
        return CompletableFuture.supplyAsync(
                () -> cluster.run(ClusterWorkloads.named(workload)), task -> new Thread(task).start());
    }

    private static void areLinearizable(List<CompletableFuture<RunResult>> runs) throws IOException {
        for (CompletableFuture<RunResult> run : runs) {
            RunResult result = run.join();
            result.assertLinearizable();
            assertThat(result.hashes()).hasSize(result.plan().nodes());
            assertThat(result.count(HistoryEvent.Type.OK))
                    .as("answered operations")
                    .isGreaterThan(MIN_ANSWERED);
            assertThat(result.counts().values())
                    .allMatch(count -> count.answered() > 0)
                    .anyMatch(count -> count.fired() > 0 && count.answered() > MIN_ANSWERED / 10);
            FaultImpact.Count transfers = result.counts().get("transfer");
            if (transfers != null) {
                assertThat(transfers.signs()).as("transfers that took effect").isPositive();
            }
            leavesEverythingBehind(result);
        }
    }

    private static void leavesEverythingBehind(RunResult result) throws IOException {
        Path directory = result.plan().directory();
        History again = HistoryFile.read(directory.resolve("history.edn"));
        assertThat(again.invocations()).isEqualTo(result.operations()).isPositive();
        assertThat(EdnReader.parse(Files.readString(directory.resolve("results.edn")))
                        .toString())
                .contains(":valid?");
        assertThat(directory.resolve("results.json")).content().contains("\"valid\":true");
        assertThat(directory.resolve("report.html")).content().contains("Linearizable");
        assertThat(directory.resolve("node-1.log")).content().contains("ready node=1");
    }
}
