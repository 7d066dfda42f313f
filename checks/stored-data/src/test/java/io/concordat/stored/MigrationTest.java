package io.concordat.stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.config.Limits;
import io.concordat.error.StartRefused;
import io.concordat.error.internal.Advice;
import io.concordat.storage.OfflineVerify;
import io.concordat.storage.internal.files.DurableFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The steps from data format 1, and failures during and after them. */
@Tag("slow")
class MigrationTest {
    /** A directory in place of a temporary file stops the start at that step. A crash leaves a torn file there. */
    @ParameterizedTest
    @ValueSource(strings = {"IDENTITY.part", "slots/0.part", "slots/1.part"})
    void aMigrationThatStopsAtAnyStepIsCompletedByTheNextStart(String step, @TempDir Path home) throws Exception {
        try (Sample sample = new Sample("0.1/alone-stopped", home)) {
            Path data = home.resolve("data");
            Path partial = Files.createDirectory(data.resolve(step));
            assertThatThrownBy(sample::startAlone)
                    .isInstanceOf(StartRefused.class)
                    .hasMessageContaining(".part");
            Files.delete(partial);
            Files.write(partial, new byte[1_024]);
            assertThat(OfflineVerify.verify(data, Limits.DEFAULTS).mismatches()).isEmpty();

            StoredDataTest.assertCounters(sample.startAlone());
            sample.stop();

            assertThat(partial).doesNotExist();
            assertThat(Files.readString(data.resolve("IDENTITY"))).startsWith("concordat-data 5\n");
            assertThat(OfflineVerify.verify(data, Limits.DEFAULTS).mismatches()).isEmpty();
        }
    }

    @Test
    void aDamagedDirectoryIsRefusedAndKeepsItsFormat(@TempDir Path home) throws Exception {
        try (Sample sample = new Sample("0.1/alone-stopped", home)) {
            Files.write(home.resolve("data/slots/1"), new byte[1_024]);
            assertThatThrownBy(sample::startAlone).hasMessageContaining("not what was sealed");
            assertThat(Files.readString(home.resolve("data/IDENTITY"))).startsWith("concordat-data 1\n");
        }
    }

    @Test
    void verifyReadsFormatOneWithoutMigratingIt(@TempDir Path directory) throws Exception {
        try (Sample sample = new Sample("0.1/pbft-stopped", directory)) {
            sample.assertVerified();
            assertThat(directory.resolve("node-1/data/slots/0")).hasSize(1_024);
        }
    }

    @Test
    void aLateOrDamagedOriginFileIsRefusedWithAdvice(@TempDir Path directory) throws Exception {
        try (Sample sample = new Sample("0.1/raft-stopped", directory)) {
            Path lost = directory.resolve("node-1");
            DurableFiles.deleteTree(lost.resolve("data"));
            sample.start(lost);
            sample.start(directory.resolve("node-2"));
            sample.stop();

            Files.copy(directory.resolve("node-2/origin"), lost.resolve("origin"));
            assertThatThrownBy(() -> sample.start(lost))
                    .hasMessageContaining("was started empty. " + Advice.FETCH_AGAIN);
            Files.writeString(lost.resolve("origin"), "concordat-origin 1\n00");
            assertThatThrownBy(() -> sample.start(lost)).hasMessageContaining("Copy it from another node");
        }
    }

    @Test
    void aNodeThatNeverRanGetsTheFirstEntryOfFormatOne(@TempDir Path directory) throws Exception {
        try (Sample sample = new Sample("0.1/raft-unused", directory)) {
            Path home = directory.resolve("node-1");
            sample.start(home);
            sample.stop();
            sample.start(home);
            sample.stop();
            assertThat(home.resolve("origin")).exists();
            sample.assertVerified();
        }
    }

    @Tag("nightly")
    @ParameterizedTest
    @ValueSource(strings = {"raft-unused", "raft-stopped", "raft-killed", "pbft-stopped", "pbft-killed"})
    void aMemberThatLosesItsDataAfterwardsIsFilledAgain(String name, @TempDir Path directory) throws Exception {
        try (Sample sample = new Sample("0.1/" + name, directory)) {
            sample.assertVerified();
            sample.startCluster();
            sample.run("counter add later").exits(0);
            sample.awaitEqualStates("main");
            sample.run("snapshot save").exits(0);
            sample.stop();
            sample.assertVerified();

            DurableFiles.deleteTree(directory.resolve("node-3/data"));
            sample.startCluster();
            assertThat(sample.run("counter add later").exits(0).object()).containsEntry("value", 2L);
            sample.awaitEqualStates("main");
        }
    }
}
