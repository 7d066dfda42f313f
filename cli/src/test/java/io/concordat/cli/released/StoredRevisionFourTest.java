package io.concordat.cli.released;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.change.internal.Revisions;
import io.concordat.cli.Ran;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What release 0.4 has stored opens with every value, right and user, and goes on to the newest engine revision. */
@Tag("slow")
class StoredRevisionFourTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"0.4/raft-stopped", "0.4/pbft-killed"})
    void aClusterContinuesWithEveryValueAndIsUpgraded(String name) throws Exception {
        try (Sample sample = new Sample(name, directory)) {
            sample.acceptCopies();
            sample.startCluster();

            StoredDataTest.assertEveryValue(sample);
            assertRightsAndUsers(sample);
            assertThat(sample.firstNode().configuration().revision()).isEqualTo(4);
            assertThat(sample.run("upgrade").exits(0).object()).containsEntry("revision", (long) Revisions.NEWEST);

            StoredRevisionThreeTest.assertValues(sample.firstNode());
            assertRightsAndUsers(sample);
            sample.awaitEqualStates("main");
            sample.awaitEqualStates("diary");
            sample.stop();
            sample.assertVerified();
        }
    }

    @Test
    @Tag("nightly")
    void theKilledRaftClusterContinuesToo() throws Exception {
        aClusterContinuesWithEveryValueAndIsUpgraded("0.4/raft-killed");
    }

    @Test
    void aGroupOfOneKeepsItsRevisionUntilItsNextChange() throws Exception {
        StoredRevisionThreeTest.assertGroupOfOne("0.4/alone-killed", 4, directory);
    }

    @Test
    void aBackupIsRestoredWithEveryValue() throws Exception {
        Path backup = Sample.STORED.resolve("0.4/pbft.backup");
        Ran.json("verify", backup.toString()).exits(0);
        try (Sample sample = new Sample("0.4/pbft", directory, backup)) {
            StoredRevisionThreeTest.assertRestored(sample);
            assertUsers(sample);
        }
    }

    @Test
    void aRestoredDirectoryThatNeverRanStartsWithEveryValue() throws Exception {
        try (Sample sample = new Sample("0.4/raft-restored", directory)) {
            StoredRevisionThreeTest.assertRestored(sample);
            assertUsers(sample);
        }
    }

    private void assertRightsAndUsers(Sample sample) throws Exception {
        String billing = directory.resolve("billing").toString();
        Ran.json("counter", "add", "billing/invoices", "--cluster", billing, "--timeout", "60s")
                .exits(0);
        Ran.json("counter", "get", "hits", "--cluster", billing, "--timeout", "60s")
                .exits(8);
        assertUsers(sample);
    }

    private static void assertUsers(Sample sample) throws Exception {
        SampleGateway.withAllRights(sample).assertEveryKey();
        SampleGateway shop = SampleGateway.loggedIn(sample, "shop");
        assertThat(shop.statusOfReading("k1")).isEqualTo(200);
        assertThat(shop.statusOfReading("k2")).isEqualTo(403);
    }
}
