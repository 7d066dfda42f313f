package io.concordat.stored;

import static io.concordat.cli.Eventually.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Node;
import io.concordat.cli.Ran;
import io.concordat.stored.Lots.Open;
import io.concordat.stored.Lots.Show;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Data of release 0.14 keeps the dates of its batches, its timers by date, and what it has noted about its stores. */
@Tag("slow")
class StoredDatesTest {
    private static final List<String> GROUPS = List.of("lots", "stored-lots");
    private static final int LOTS_IN_BACKUP = 40;

    @TempDir
    Path directory;

    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(strings = {"0.14/pbft-killed", "0.14/raft-stopped"})
    void aClusterKeepsEveryDateAlsoThroughItsUpgrade(String name) throws Exception {
        try (Sample sample = new Sample(name, directory)) {
            sample.acceptCopies();
            sample.startCluster();
            assertValues(sample.firstNode(), directory, Sample.VALUES);
            GROUPS.forEach(sample::awaitEqualStates);

            sample.run("upgrade").exits(0);

            assertValues(sample.firstNode(), directory, Sample.VALUES);
            assertTimersRun(sample.firstNode());
            GROUPS.forEach(sample::awaitEqualStates);
            assertThat(sample.nodes()).noneMatch(StoredDatesTest::reportsAnotherLog);
            sample.stop();
            sample.assertVerified();
        }
    }

    @Test
    void aGroupOfOneKeepsEveryDateAndKnowsItsOwnStore() throws Exception {
        try (Sample sample = new Sample("0.14/alone-killed", directory)) {
            Node node = sample.startAlone(builder -> builder.set("snapshot.every-commands", "30"));

            assertValues(node, directory, Sample.VALUES);
            assertTimersRun(node);
            assertThat(reportsAnotherLog(node)).isFalse();
        }
    }

    @Test
    void theCheckpointsThatAnOlderLogHasKeptForAnotherStay() throws Exception {
        try (Sample sample = new Sample("0.14/alone-older-log", directory)) {
            Node node = sample.startAlone(builder -> builder.set("snapshot.every-commands", "30"));

            assertValues(node, directory, Sample.VALUES);
            assertThat(reportsAnotherLog(node)).isTrue();
            sample.stop();
            try (Stream<Path> all = Files.list(directory.resolve("alone/data/stores/stored-lots/checkpoints"))) {
                assertThat(all.map(Path::toString).toList().toString())
                        .as("the indexes and hashes that the file other-log lists")
                        .contains("15-0fe48becb85832e7", "29-bc026292ac3907a0", "43-69b5609743732a9e");
            }
        }
    }

    @Test
    void aBackupIsRestoredWithItsDatesAndTimers(@TempDir Path origin) throws Exception {
        Path backup = Sample.STORED.resolve("0.14/pbft.backup");
        Ran.json("verify", backup.toString()).exits(0);
        new Sample("0.14/pbft-killed", origin).close();
        try (Sample sample = new Sample("0.14/pbft", directory, backup)) {
            sample.startCluster();

            assertValues(sample.firstNode(), origin, LOTS_IN_BACKUP);
            assertTimersRun(sample.firstNode());
        }
    }

    /** @param answers has a file for each group, with what release 0.14 answered for each lot */
    private static void assertValues(Node node, Path answers, int lots) throws Exception {
        StoredDataTest.assertCounters(node);
        StoredDataTest.assertOrders(node);
        for (String group : GROUPS) {
            assertThat(IntStream.range(0, lots).mapToObj(lot -> show(node, group, "lot-" + lot)))
                    .isEqualTo(
                            Files.readAllLines(answers.resolve(group + ".txt")).subList(0, lots));
        }
    }

    /** Moves a stored timer into the past. */
    private static void assertTimersRun(Node node) throws Exception {
        for (String group : GROUPS) {
            node.group(group, Lots.CODEC).call(new Open("lot-0", Instant.EPOCH)).get();
            eventually("the lot closes", () -> show(node, group, "lot-0").endsWith("over"));
            assertThat(show(node, group, "lot-2")).contains("closes 2200");
        }
    }

    private static String show(Node node, String group, String lot) {
        return node.group(group, Lots.CODEC).call(new Show(lot)).join();
    }

    private static boolean reportsAnotherLog(Node node) {
        return node.conditions().stream().anyMatch(condition -> condition.code().equals("other-log"));
    }
}
