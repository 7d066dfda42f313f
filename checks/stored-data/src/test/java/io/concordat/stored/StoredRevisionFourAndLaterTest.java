package io.concordat.stored;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.change.internal.parts.Revisions;
import io.concordat.cli.Ran;
import io.concordat.node.Founding;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What releases 0.4 to 0.6 have stored opens with every value, right and user, and goes on to the newest revision. */
@Tag("slow")
class StoredRevisionFourAndLaterTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"0.4/raft-killed, 4", "0.6/raft-stopped, 6"})
    void aClusterContinuesWithEveryValueAndIsUpgraded(String name, int revision) throws Exception {
        try (Sample sample = new Sample(name, directory)) {
            sample.acceptCopies();
            sample.startCluster();

            StoredDataTest.assertEveryValue(sample);
            assertRightsAndUsers(sample);
            if (sample.hasTypes()) {
                SampleTenants.assertEveryValue(sample);
            }
            assertThat(sample.firstNode().configuration().revision()).isEqualTo(revision);
            assertThat(sample.run("upgrade").exits(0).object()).containsEntry("revision", (long) Revisions.NEWEST);

            StoredRevisionThreeTest.assertValues(sample.firstNode());
            assertRightsAndUsers(sample);
            assertTenants(sample);
            sample.awaitEqualStates("main");
            sample.awaitEqualStates("diary");
            sample.stop();
            sample.assertVerified();
        }
    }

    @Tag("nightly")
    @ParameterizedTest
    @CsvSource({
        "0.4/raft-stopped, 4",
        "0.4/pbft-killed, 4",
        "0.5/raft-stopped, 5",
        "0.5/raft-killed, 5",
        "0.5/pbft-killed, 5",
        "0.6/pbft-killed, 6"
    })
    void theOtherClustersContinueToo(String name, int revision) throws Exception {
        aClusterContinuesWithEveryValueAndIsUpgraded(name, revision);
    }

    @ParameterizedTest
    @CsvSource({"0.4/alone-killed, 4", "0.5/alone-killed, 5", "0.6/alone-killed, 6"})
    void aGroupOfOneKeepsItsRevisionUntilItsNextChange(String name, int revision) throws Exception {
        StoredRevisionThreeTest.assertGroupOfOne(name, revision, directory);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.4", "0.5", "0.6"})
    void aBackupIsRestoredWithEveryValue(String release) throws Exception {
        Path backup = Sample.STORED.resolve(release + "/pbft.backup");
        Ran.json("verify", backup.toString()).exits(0);
        try (Sample sample = new Sample(release + "/pbft", directory, backup)) {
            StoredRevisionThreeTest.assertRestored(sample);
            assertUsers(sample);
            assertTenants(sample);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.4", "0.5", "0.6"})
    void aRestoredDirectoryThatNeverRanStartsWithEveryValue(String release) throws Exception {
        try (Sample sample = new Sample(release + "/raft-restored", directory)) {
            StoredRevisionThreeTest.assertRestored(sample);
            assertUsers(sample);
            assertTenants(sample);
        }
    }

    /** The README's program makes these calls at each start, so also at the first one with a new release. */
    @Test
    void foundersRepeatTheirCallsWithoutChangingTheCluster() throws Exception {
        try (Sample sample = new Sample("0.6/pbft-killed", directory)) {
            List<String> lines = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                lines.add(Founding.prepare(sample.homes().get(i), "abcd".charAt(i) + "=127.0.0.1:91" + i + "0"));
            }
            Map<String, String> settings = Map.of(
                    "groups", "orders,diary",
                    "services", "counter,lock,limiter,etcd",
                    "etcd.quota", "2MiB",
                    "leader.priorities", "2=10",
                    "limits.state-bytes", "8MiB",
                    "pbft.checkpoint-interval", "16",
                    "snapshot.every-commands", "10");

            Founding founding = new Founding("pbft", lines, Founding.prepareAdministrator(directory), settings);

            assertThat(founding.fingerprint())
                    .isEqualTo("5f7b98076d8aee4ea8ae4101f762fea8a07c998874165aa98eec81d90ba03d0a");
            assertThat(founding.found(directory)).isEqualTo(Founding.Result.UNCHANGED);
            for (Path home : sample.homes()) {
                assertThat(founding.found(home)).isEqualTo(Founding.Result.UNCHANGED);
            }
        }
    }

    private static void assertTenants(Sample sample) {
        if (sample.hasTypes()) {
            SampleTenants.assertEveryValue(sample);
            SampleTenants.assertGroupsComeAndGo(sample);
        }
    }

    private static void assertRightsAndUsers(Sample sample) throws Exception {
        sample.runAs("billing", "counter add billing/invoices").exits(0);
        sample.runAs("billing", "counter get hits").exits(8);
        assertUsers(sample);
    }

    private static void assertUsers(Sample sample) throws Exception {
        SampleGateway.withAllRights(sample).assertEveryKey();
        SampleGateway shop = SampleGateway.loggedIn(sample, "shop");
        assertThat(shop.statusOfReading("k1")).isEqualTo(200);
        assertThat(shop.statusOfReading("k2")).isEqualTo(403);
    }
}
