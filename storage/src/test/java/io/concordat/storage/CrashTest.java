package io.concordat.storage;

import static io.concordat.storage.StoredNode.newest;
import static io.concordat.storage.StoredNode.refused;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.LogEntry;
import io.concordat.config.Limits;
import io.concordat.engine.internal.log.LogAudit.AuditTerms;
import io.concordat.engine.internal.log.RecordLog;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.storage.DataDirectory.Identity;
import io.concordat.storage.OfflineVerify.Mismatch;
import io.concordat.storage.OfflineVerify.Verification;
import io.concordat.storage.internal.files.DurableFiles;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Starts after a crash, a copy or a loss of files, on a real RocksDB. */
@Tag("slow")
class CrashTest {
    @TempDir
    private Path temporary;

    /** A node that was killed; what an operator may then delete or copy over it by mistake. */
    private Path killed() throws IOException {
        Path data = temporary.resolve("data");
        StoredNode.first(data).append(20).close();
        Files.delete(data.resolve("SEAL"));
        assertThat(OfflineVerify.verify(data, Limits.DEFAULTS).ok()).isTrue();
        return data;
    }

    @Test
    void D4_aGroupWithoutItsWatermarkIsStillChecked() throws Exception {
        Path data = killed();
        Files.delete(data.resolve("slots/0"));
        Verification found = OfflineVerify.verify(data, Limits.DEFAULTS);
        assertThat(found.groups()).hasSize(1);
        assertThat(found.mismatches()).extracting(Mismatch::file).containsExactly("slots/0");
    }

    @Test
    void D4_aGroupOfTheClusterMayNotBeMissing() throws Exception {
        Verification found = OfflineVerify.verify(killed(), AuditTerms.of(Limits.DEFAULTS), List.of(0, 7));
        assertThat(found.mismatches()).extracting(Mismatch::file).containsExactly("slots/7");
    }

    @Test
    void D4_aLogUnderAnIdentityThatIsMarkedAsNewIsDamage() throws Exception {
        Path data = killed();
        new Identity(StoredNode.CLUSTER, 1, true).write(data.resolve("IDENTITY"));
        Verification found = OfflineVerify.verify(data, Limits.DEFAULTS);
        assertThat(found.groups()).hasSize(1);
        assertThat(found.mismatches()).extracting(Mismatch::file).containsExactly("IDENTITY");
    }

    @Test
    void aDirectoryThatWasNeverUsedIsWhole() throws Exception {
        Path data = temporary.resolve("data");
        DataDirectory.create(data, StoredNode.CLUSTER, 1);
        assertThat(OfflineVerify.verify(data, AuditTerms.of(Limits.DEFAULTS), List.of(0))
                        .mismatches())
                .isEmpty();
    }

    @ParameterizedTest
    @EnumSource(LogStore.class)
    void aKilledProcessHasLostNoPromise(LogStore store) throws Exception {
        Path data = temporary.resolve("data");
        StoredNode.first(data, store).close();
        for (int round = 0; round < 2; round++) {
            String[] last = killedAfter(data, 15).split(" ");
            Verification verified = OfflineVerify.verify(data, Limits.DEFAULTS);
            assertThat(verified.mismatches()).isEmpty();
            assertThat(verified.sealed()).isFalse();
            assertThat(verified.note()).contains("not stopped cleanly");
            try (StoredNode next = StoredNode.next(data)) {
                assertThat(next.opened.recovery()).isEqualTo(new Recovery.Intact());
                assertThat(next.opened.hardState().term()).isGreaterThanOrEqualTo(Long.parseLong(last[0]));
                long index = Long.parseLong(last[1]);
                List<LogEntry> entries = next.opened.log().read(index, index, 1 << 20);
                assertThat(entries).extracting(e -> e.hash().toHex()).containsExactly(last[2]);
            }
        }
    }

    @Test
    void aSecondProcessIsRefusedWithThePidOfTheFirst() throws Exception {
        Path data = temporary.resolve("data");
        StoredNode.first(data).close();
        Process holder = start(data);
        try (BufferedReader out = holder.inputReader()) {
            assertThat(out.readLine()).isEqualTo("ready");
            String pid = "process " + holder.pid();
            refused(ErrorCode.DIRECTORY_IN_USE, pid, () -> StoredNode.next(data));
            refused(ErrorCode.DIRECTORY_IN_USE, pid, () -> OfflineVerify.verify(data, Limits.DEFAULTS));
        } finally {
            holder.destroyForcibly().waitFor();
        }
    }

    @Test
    void aCutTailIsAShortLog() throws Exception {
        Path crashed = crashedCopy(40);
        Path wal = newest(crashed, ".log");
        try (RandomAccessFile file = new RandomAccessFile(wal.toFile(), "rw")) {
            file.setLength(lastUsed(file) - 3_000);
        }
        Verification verified = OfflineVerify.verify(crashed, Limits.DEFAULTS);
        assertThat(verified.ok()).isFalse();
        assertThat(verified.mismatches().get(0).message()).contains("index 41");
        try (StoredNode next = StoredNode.next(crashed)) {
            assertThat(next.opened.recovery()).isEqualTo(new Recovery.ShortLog(1, 41));
            assertThat(next.tail.index()).isBetween(1L, 40L);
            next.append((int) (41 - next.tail.index()));
        }
        try (StoredNode refilled = StoredNode.next(crashed)) {
            assertThat(refilled.opened.recovery()).isEqualTo(new Recovery.Intact());
        }
    }

    @Test
    void aFlippedBitIsNeverTakenForAWholeLog() throws Exception {
        Path crashed = crashedCopy(40);
        Path wal = newest(crashed, ".log");
        long used;
        try (RandomAccessFile file = new RandomAccessFile(wal.toFile(), "r")) {
            used = lastUsed(file);
        }
        for (int i = 0; i < 12; i++) {
            Path copy = copy(crashed, temporary.resolve("flipped-" + i));
            SealTest.flip(copy.resolve("log").resolve(wal.getFileName()), used * i / 12 + 5, i % 8);
            assertThat(OfflineVerify.verify(copy, Limits.DEFAULTS).ok()).isFalse();
            try (StoredNode next = StoredNode.next(copy)) {
                // RocksDB may drop the record at the very end without a message; the watermark shows it.
                assertThat(next.opened.recovery()).isInstanceOf(Recovery.ShortLog.class);
            } catch (StorageException refused) {
                assertThat(refused.code()).isEqualTo(ErrorCode.STORAGE_FAILED);
            }
        }
    }

    @Test
    void S04_aBitFlippedBeforeTheTailIsRefusedAndWhatFollowsItIsNotCutAway() throws Exception {
        Path crashed = crashedCopy(40);
        Path wal = newest(crashed, ".log");
        long used;
        try (RandomAccessFile file = new RandomAccessFile(wal.toFile(), "r")) {
            used = lastUsed(file);
        }
        SealTest.flip(wal, used / 2, 3);
        refused(ErrorCode.STORAGE_FAILED, "cannot be opened", () -> StoredNode.next(crashed));
    }

    @Test
    void aWipedDirectoryIsAStateLoss() throws Exception {
        Path data = temporary.resolve("data");
        StoredNode.first(data).append(3).close();
        DurableFiles.deleteTree(data);
        try (StoredNode next = StoredNode.next(data)) {
            assertThat(next.opened.recovery()).isInstanceOf(Recovery.StateLoss.class);
        }
        DurableFiles.deleteTree(data.resolve("slots"));
        Files.delete(data.resolve("SEAL"));
        try (StoredNode next = StoredNode.next(data)) {
            assertThat(next.opened.recovery()).isInstanceOf(Recovery.StateLoss.class);
        }
    }

    @ParameterizedTest
    @EnumSource(LogStore.class)
    void aLogThatWasRemovedIsAShortLog(LogStore store) throws Exception {
        Path crashed = crashedCopy(3, store);
        DurableFiles.deleteTree(crashed.resolve("log"));
        try (StoredNode next = StoredNode.next(crashed, store)) {
            assertThat(next.opened.recovery()).isEqualTo(new Recovery.ShortLog(1, 4));
        }
    }

    /** No peer can notice: the node was not started between the copy and the loss. */
    @Test
    void D2_aCopyMadeWhileTheNodeRanHasLostWhatItPromisedLater() throws Exception {
        Path data = temporary.resolve("data");
        Path copy = copyOfARunningNode(data);
        Files.move(data, temporary.resolve("lost"));
        copy(copy, data);
        try (StoredNode next = StoredNode.next(data)) {
            assertThat(next.opened.recovery()).isInstanceOf(Recovery.StateLoss.class);
        }
    }

    /** ext4 gives the inode of a removed file to the next one. */
    @Test
    void D2_aCopyWithTheInodeOfTheRemovedFileIsStillACopy() throws Exception {
        Path data = temporary.resolve("data");
        Path copy = copyOfARunningNode(data);
        Files.delete(data.resolve("SEAL"));
        Files.copy(copy.resolve("slots/0"), data.resolve("slots/0"), StandardCopyOption.REPLACE_EXISTING);
        try (StoredNode next = StoredNode.next(data)) {
            assertThat(next.opened.recovery()).isInstanceOf(Recovery.StateLoss.class);
        }
    }

    private Path copyOfARunningNode(Path data) throws Exception {
        Path copy = temporary.resolve("copy");
        StoredNode.first(data).append(3).close();
        try (StoredNode running = StoredNode.next(data)) {
            running.append(3).written();
            copy(data, copy);
            running.append(3).written();
        }
        return copy;
    }

    /** After a crash of all nodes, no peer is left that a moved directory could recover from. */
    @Test
    void D2_anOperatorCanConfirmThatAMovedDirectoryIsTheNewest() throws Exception {
        Path data = temporary.resolve("data");
        Path moved = temporary.resolve("moved");
        StoredNode.first(data).append(3).close();
        try (StoredNode running = StoredNode.next(data)) {
            running.append(3).written();
            copy(data, moved);
        }
        try (StoredNode refused = StoredNode.next(moved)) {
            assertThat(refused.opened.recovery())
                    .isInstanceOfSatisfying(Recovery.StateLoss.class, loss -> assertThat(loss.reason())
                            .contains("--accept-moved"));
        }
        assertThat(acceptMoved(moved)).isTrue();
        try (StoredNode next = StoredNode.next(moved)) {
            assertThat(next.opened.recovery()).isEqualTo(new Recovery.Intact());
            assertThat(next.tail.index()).isEqualTo(7);
        }
        assertThat(acceptMoved(moved))
                .as("this confirms nothing for later copies")
                .isFalse();
    }

    @Test
    void D2_aLostDiskCannotBeAccepted() throws Exception {
        Path data = temporary.resolve("data");
        StoredNode.first(data).append(3).close();
        DurableFiles.deleteTree(data.resolve("slots"));
        Files.delete(data.resolve("SEAL"));
        StoredNode.next(data).close();
        assertThat(acceptMoved(data)).isFalse();
        try (StoredNode next = StoredNode.next(data)) {
            assertThat(next.opened.recovery()).isInstanceOf(Recovery.StateLoss.class);
        }
    }

    private static boolean acceptMoved(Path data) throws Exception {
        RocksDisk disk = RocksDisk.open(DataDirectory.open(data, StoredNode.CLUSTER, 1), true);
        try {
            return RecordLog.acceptMoved(disk, StoredNode.CONTEXT, 1);
        } finally {
            disk.abandon();
        }
    }

    @Test
    void D2_aDirectoryMayBeMovedAfterACleanStop() throws Exception {
        Path data = temporary.resolve("data");
        StoredNode.first(data).append(3).close();
        StoredNode.next(data).close();
        try (StoredNode next = StoredNode.next(copy(data, temporary.resolve("moved")))) {
            assertThat(next.opened.recovery()).isEqualTo(new Recovery.Intact());
        }
    }

    private Path crashedCopy(int entries) throws Exception {
        return crashedCopy(entries, LogStore.ROCKSDB);
    }

    /** A copy of a directory in use: what a power cut after the last sync would leave. */
    private Path crashedCopy(int entries, LogStore store) throws Exception {
        Path data = temporary.resolve("running");
        try (StoredNode node = StoredNode.first(data, store)) {
            for (int i = 0; i < entries; i++) {
                node.append(1).written();
            }
            node.settled();
            return copy(data, temporary.resolve("crashed"));
        }
    }

    private static String killedAfter(Path data, int lines) throws Exception {
        Process process = start(data);
        String last = "";
        try (BufferedReader out = process.inputReader(StandardCharsets.US_ASCII)) {
            for (int i = 0; i <= lines; i++) {
                last = out.readLine();
            }
            // Through the handle: destroying the process itself would close the stream we still read.
            process.toHandle().destroyForcibly();
            // What it still printed before it died was promised too.
            for (String line = out.readLine(); line != null && line.length() > 64; line = out.readLine()) {
                last = line;
            }
        }
        process.waitFor();
        return last;
    }

    private static Process start(Path data) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> command = new ArrayList<>(List.of(java, "-Xmx256m", "-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(WritingProcess.class.getName(), data.toString()));
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    private static long lastUsed(RandomAccessFile file) throws IOException {
        byte[] all = new byte[(int) file.length()];
        file.readFully(all);
        int end = all.length;
        while (end > 0 && all[end - 1] == 0) {
            end--;
        }
        return end;
    }

    static Path copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path path : all.toList()) {
                Path target = to.resolve(from.relativize(path).toString());
                if (Files.isDirectory(path)) {
                    Files.createDirectories(target);
                } else if (!path.getFileName().toString().equals("LOCK")) {
                    Files.copy(path, target, StandardCopyOption.REPLACE_EXISTING);
                }
            }
        }
        return to;
    }
}
