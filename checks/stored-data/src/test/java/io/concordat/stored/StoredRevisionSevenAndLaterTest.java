package io.concordat.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Node;
import io.concordat.change.internal.parts.Revisions;
import io.concordat.cli.Ran;
import io.concordat.error.StartRefused;
import io.concordat.node.Founding;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Data of releases 0.7 to 0.9 keeps its saved states, its RocksDB stores and its rule of several administrators. */
@Tag("slow")
class StoredRevisionSevenAndLaterTest {
    private static final String WRITER = "member-b";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"0.9/raft-stopped", "0.9/pbft-killed"})
    void aClusterContinuesWithEveryValueAndItsHistory(String name) throws Exception {
        try (Sample sample = new Sample(name, directory)) {
            List<Map<String, Object>> before = history(sample, "committed");
            assertThat(before.toString()).contains("name=c0,", "name=c44,");
            start(sample);

            assertContinues(sample);

            // A member of Raft records a commit only after it has compared states, which the stop may precede.
            List<Map<String, Object>> after = name.contains("raft")
                    ? history(sample, "committed", "maybe-uncommitted")
                    : history(sample, "committed");
            assertThat(after.subList(0, before.size())).isEqualTo(before);
            assertThat(after.toString()).contains("name=billing/invoices,");
        }
    }

    @ParameterizedTest
    @CsvSource({"0.7/raft-stopped, 7", "0.8/raft-stopped, 8", "0.8/pbft-killed, 8"})
    void aClusterContinuesWithEveryValueAndTwoAdministratorsUpgradeIt(String name, int revision) throws Exception {
        try (Sample sample = new Sample(name, directory)) {
            Node node = start(sample);

            sample.runAs("admin-c", "upgrade").exits(9);
            assertThat(node.configuration().revision()).isEqualTo(revision);
            assertThat(sample.run("upgrade").exits(0).object()).containsEntry("revision", (long) Revisions.NEWEST);

            assertValues(node, WRITER);
            assertContinues(sample);
        }
    }

    @Tag("nightly")
    @Test
    void theOtherClusterContinuesToo() throws Exception {
        aClusterContinuesWithEveryValueAndTwoAdministratorsUpgradeIt("0.7/pbft-killed", 7);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.7", "0.8", "0.9"})
    void changedCodeContinuesFromTheSavedState(String release) throws Exception {
        try (Sample sample = new Sample(release + "/alone-stopped", directory)) {
            assertValues(startWithTheFix(sample), "");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.7", "0.8", "0.9"})
    void afterACrashChangedCodeIsRefusedAndTheOldCodeContinues(String release) throws Exception {
        try (Sample sample = new Sample(release + "/alone-killed", directory)) {
            assertThatThrownBy(() -> startWithTheFix(sample))
                    .isInstanceOf(StartRefused.class)
                    .hasMessageContaining("visitors@");
            sample.stop();
            sample.useFix(false);

            Node node = sample.startAlone(builder -> builder.host("notes", () -> new Notes("2")));

            assertValues(node, "");
            assertThat(node.configuration().revision()).isEqualTo(Revisions.NEWEST);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.7", "0.8", "0.9"})
    void aBackupIsRestoredWithEveryValue(String release) throws Exception {
        Path backup = Sample.STORED.resolve(release + "/pbft.backup");
        Ran.json("verify", backup.toString()).exits(0);
        try (Sample sample = new Sample(release + "/pbft", directory, backup)) {
            assertRestored(sample);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.7", "0.8", "0.9"})
    void aRestoredDirectoryThatNeverRanStartsWithEveryValue(String release) throws Exception {
        try (Sample sample = new Sample(release + "/raft-restored", directory)) {
            assertRestored(sample);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0.7, , b0bef38e2e6b6aaf1d5209659320d6e51a59752b7b6ddf4b05ddeffdf530ab52",
        "0.8, 1000, 64746275ab4f8288555a418e73ce7d92614cb45b7ac19c0ee8e20368f6ad9382",
        "0.9, 1000, 69f44ef5ec29bd5037e90c88ca6ac8cbad206f2f4c0b2cda02b32ad7fff70fba"
    })
    void foundersRepeatTheirCallsWithoutChangingTheCluster(String release, String bound, String fingerprint)
            throws Exception {
        try (Sample sample = new Sample(release + "/raft-stopped", directory)) {
            List<String> members = new ArrayList<>();
            List<String> administrators = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                char party = "abc".charAt(i);
                members.add(Founding.prepare(sample.homes().get(i), party + "=127.0.0.1:65" + i + "0"));
                Path own = i == 0 ? directory : directory.resolve("admin-" + party);
                administrators.add(Founding.prepareAdministrator(own, "admin-" + party));
            }
            Map<String, String> settings = new HashMap<>(
                    Map.of("groups", "orders,diary,visitors", "admin.approvals", "2", "limits.state-bytes", "8MiB"));
            if (bound != null) {
                settings.put("log.unexecuted-commands", bound);
            }

            Founding founding = new Founding("raft", members, administrators, settings);

            assertThat(founding.fingerprint()).isEqualTo(fingerprint);
            assertThat(founding.found(sample.homes().get(0))).isEqualTo(Founding.Result.UNCHANGED);
        }
    }

    private static Node start(Sample sample) throws Exception {
        sample.acceptCopies();
        sample.startCluster();
        Node node = sample.firstNode();
        StoredDataTest.assertEveryValue(sample);
        sample.awaitEqualStates("visitors");
        assertValues(node, WRITER);
        return node;
    }

    private static void assertContinues(Sample sample) throws Exception {
        Node node = sample.firstNode();
        sample.runAs("billing", "counter add billing/invoices").exits(0);
        sample.runAs("billing", "counter get hits").exits(8);
        node.group("visitors", Visitors.CODEC).submit("new").get();
        assertThat(visitors(node, "new")).containsExactly("new=member-a");
        sample.awaitEqualStates("visitors");
        sample.awaitEqualStates("main");
        sample.stop();
        sample.assertVerified();
    }

    /** The commands of node 2. Their replies need a replay from the first entry, which a gap would refuse. */
    private static List<Map<String, Object>> history(Sample sample, String... statuses) {
        String home = sample.homes().get(1).toString();
        return Ran.json("inspect", "log", home, "--history", "--group", "main", "--from", "1", "--replies")
                .exits(0)
                .objects()
                .stream()
                .filter(row -> List.of(statuses).contains(row.get("status")))
                .toList();
    }

    private static Node startWithTheFix(Sample sample) throws Exception {
        sample.useFix(true);
        return sample.startAlone(node -> node.set("snapshot.every-commands", "30"));
    }

    private static void assertRestored(Sample sample) throws Exception {
        sample.startCluster();
        assertValues(sample.firstNode(), WRITER);
        assertThat(sample.firstNode().configuration().settings().values()).containsEntry("admin.approvals", "2");
    }

    /** Neither the deleted page nor the one whose visit has failed may come back. */
    private static void assertValues(Node node, String visitor) throws Exception {
        StoredRevisionThreeTest.assertValues(node);
        assertThat(visitors(node, ""))
                .containsExactlyInAnyOrderElementsOf(IntStream.range(0, Sample.VALUES)
                        .mapToObj(i -> "p" + i + "=" + visitor)
                        .toList());
    }

    private static List<String> visitors(Node node, String prefix) {
        return node.group("visitors", Visitors.CODEC)
                .query(prefix)
                .join()
                .lines()
                .toList();
    }
}
