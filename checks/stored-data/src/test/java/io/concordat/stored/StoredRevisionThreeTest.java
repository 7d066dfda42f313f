package io.concordat.stored;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.api.Node;
import io.concordat.bytes.Bytes;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.cli.Ran;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What release 0.3 has stored opens with every value, and goes on to the newest engine revision. */
@Tag("slow")
class StoredRevisionThreeTest {
    static final String NUMBERS =
            IntStream.range(0, Sample.VALUES).mapToObj(i -> i + ";").collect(joining());

    @TempDir
    Path directory;

    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(strings = {"0.3/raft-stopped", "0.3/pbft-stopped", "0.3/pbft-killed"})
    void theOtherClustersContinueToo(String name) throws Exception {
        aClusterContinuesWithEveryValueAndIsUpgraded(name);
    }

    @ParameterizedTest
    @ValueSource(strings = "0.3/raft-killed")
    void aClusterContinuesWithEveryValueAndIsUpgraded(String name) throws Exception {
        try (Sample sample = new Sample(name, directory)) {
            sample.acceptCopies();
            sample.startCluster();

            StoredDataTest.assertEveryValue(sample);
            assertThat(sample.firstNode().configuration().revision()).isEqualTo(3);
            assertThat(sample.run("upgrade").exits(0).object()).containsEntry("revision", (long) Revisions.NEWEST);

            assertValues(sample.firstNode());
            SampleGateway.withAllRights(sample).assertEveryKey();
            assertThat(sample.run("counter add hits").exits(0).object()).containsEntry("value", 3L);
            sample.awaitEqualStates("main");
            sample.awaitEqualStates("diary");
            sample.stop();
            sample.assertVerified();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.3/alone-stopped", "0.3/alone-killed"})
    void aGroupOfOneKeepsItsRevisionUntilItsNextChange(String name) throws Exception {
        assertGroupOfOne(name, 3, directory);
    }

    static void assertGroupOfOne(String name, int revision, Path directory) throws Exception {
        try (Sample sample = new Sample(name, directory)) {
            Node unchanged = sample.startAlone(node -> node.set("snapshot.every-commands", "10"));
            assertValues(unchanged);
            assertThat(unchanged.configuration().revision()).isEqualTo(revision);
            sample.stop();

            Node changed = sample.startAlone(node -> node.host("notes", () -> new Notes("2")));
            assertValues(changed);
            assertThat(text(changed, "notes")).isEqualTo(NUMBERS);
            assertThat(changed.configuration().revision()).isEqualTo(Revisions.NEWEST);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0.3/pbft-stopped, 0",
        "0.3/pbft-killed, 3",
        "0.4/pbft-killed, 0",
        "0.5/pbft-killed, 0",
        "0.6/pbft-killed, 6",
        "0.7/pbft-killed, 1",
        "0.8/pbft-killed, 1",
        "0.9/pbft-killed, 1",
        "0.10/pbft-killed, 1",
        "0.11/pbft-killed, 2",
        "0.12/pbft-killed, 2",
        "0.13/pbft-killed, 0"
    })
    void aReceiptStillProvesItsCommand(String name, long epoch) throws IOException {
        try (Sample sample = new Sample(name, directory)) {
            Path keys = sample.homes().get(1).resolve("cluster.toml");

            Ran verified = Ran.json("verify", directory + "/receipt.json", "--keys", keys.toString());

            assertThat(verified.exits(0).object()).containsEntry("ok", true).containsEntry("epoch", epoch);
        }
    }

    @Test
    void aBackupIsRestoredWithEveryValue() throws Exception {
        Path backup = Sample.STORED.resolve("0.3/pbft.backup");
        Ran.json("verify", backup.toString()).exits(0);
        try (Sample sample = new Sample("0.3/pbft", directory, backup)) {
            assertRestored(sample);
        }
    }

    @Test
    void aRestoredDirectoryThatNeverRanStartsWithEveryValue() throws Exception {
        try (Sample sample = new Sample("0.3/raft-restored", directory)) {
            assertRestored(sample);
        }
    }

    static void assertRestored(Sample sample) throws Exception {
        sample.startCluster();
        assertValues(sample.firstNode());
        SampleGateway.withAllRights(sample).assertEveryKey();
        assertThat((Long) sample.run("lock acquire early --wait 0s")
                        .exits(0)
                        .object()
                        .get("fence"))
                .as("a fence above the floor of the restore")
                .isGreaterThan(1_000_000_000_000_000L);
        assertThat(sample.run("upgrade").exits(0).object()).containsEntry("revision", (long) Revisions.NEWEST);
        assertValues(sample.firstNode());
    }

    static void assertValues(Node node) throws Exception {
        StoredDataTest.assertCounters(node);
        StoredDataTest.assertOrders(node);
        assertThat(text(node, "diary")).isEqualTo(NUMBERS);
    }

    static String text(Node node, String group) {
        return node.group(group).query(Bytes.EMPTY).join().orThrow().toUtf8();
    }
}
