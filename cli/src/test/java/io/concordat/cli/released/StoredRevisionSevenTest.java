package io.concordat.cli.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.api.Node;
import io.concordat.change.internal.Revisions;
import io.concordat.cli.Ran;
import io.concordat.error.StartRefused;
import io.concordat.node.Founding;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What release 0.7 has stored keeps its saved states, its RocksDB stores and its rule of several administrators. */
@Tag("slow")
class StoredRevisionSevenTest {
    private static final String WRITER = "member-b";

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"0.7/raft-stopped", "0.7/pbft-killed"})
    void aClusterContinuesWithEveryValueAndTwoAdministratorsUpgradeIt(String name) throws Exception {
        try (Sample sample = new Sample(name, directory)) {
            sample.acceptCopies();
            sample.startCluster();
            Node node = sample.firstNode();

            StoredDataTest.assertEveryValue(sample);
            sample.awaitEqualStates("visitors");
            assertValues(node, WRITER);
            sample.runAs("admin-c", "upgrade").exits(9);
            assertThat(node.configuration().revision()).isEqualTo(7);
            assertThat(sample.run("upgrade").exits(0).object()).containsEntry("revision", (long) Revisions.NEWEST);

            assertValues(node, WRITER);
            sample.runAs("billing", "counter add billing/invoices").exits(0);
            sample.runAs("billing", "counter get hits").exits(8);
            node.group("visitors", Visitors.CODEC).submit("new").get();
            assertThat(visitors(node, "new")).containsExactly("new=member-a");
            sample.awaitEqualStates("visitors");
            sample.stop();
            sample.assertVerified();
        }
    }

    @Test
    void changedCodeContinuesFromTheSavedState() throws Exception {
        try (Sample sample = new Sample("0.7/alone-stopped", directory)) {
            assertValues(startWithTheFix(sample), "");
        }
    }

    @Test
    void afterACrashChangedCodeIsRefusedAndTheOldCodeContinues() throws Exception {
        try (Sample sample = new Sample("0.7/alone-killed", directory)) {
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

    @Test
    void aBackupIsRestoredWithEveryValue() throws Exception {
        Path backup = Sample.STORED.resolve("0.7/pbft.backup");
        Ran.json("verify", backup.toString()).exits(0);
        try (Sample sample = new Sample("0.7/pbft", directory, backup)) {
            assertRestored(sample);
        }
    }

    @Test
    void aRestoredDirectoryThatNeverRanStartsWithEveryValue() throws Exception {
        try (Sample sample = new Sample("0.7/raft-restored", directory)) {
            assertRestored(sample);
        }
    }

    @Test
    void foundersRepeatTheirCallsWithoutChangingTheCluster() throws Exception {
        try (Sample sample = new Sample("0.7/raft-stopped", directory)) {
            List<String> members = new ArrayList<>();
            List<String> administrators = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                char party = "abc".charAt(i);
                members.add(Founding.prepare(sample.homes().get(i), party + "=127.0.0.1:65" + i + "0"));
                Path own = i == 0 ? directory : directory.resolve("admin-" + party);
                administrators.add(Founding.prepareAdministrator(own, "admin-" + party));
            }
            Map<String, String> settings =
                    Map.of("groups", "orders,diary,visitors", "admin.approvals", "2", "limits.state-bytes", "8MiB");

            Founding founding = new Founding("raft", members, administrators, settings);

            assertThat(founding.fingerprint())
                    .isEqualTo("b0bef38e2e6b6aaf1d5209659320d6e51a59752b7b6ddf4b05ddeffdf530ab52");
            assertThat(founding.found(sample.homes().get(0))).isEqualTo(Founding.Result.UNCHANGED);
        }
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
