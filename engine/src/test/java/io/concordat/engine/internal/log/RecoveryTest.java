package io.concordat.engine.internal.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.batch.LogEntry;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.config.Limits;
import io.concordat.config.Membership;
import io.concordat.engine.internal.log.RecordLog.LogSetup;
import io.concordat.engine.internal.log.RecordLog.OpenedLog;
import io.concordat.engine.internal.log.Watermark.OwnIncarnations;
import io.concordat.engine.internal.log.Watermark.Owner;
import io.concordat.engine.internal.log.disk.InMemoryDisk;
import io.concordat.engine.internal.log.disk.KeyValueStore.Change;
import io.concordat.engine.internal.log.disk.SlotFile;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.protocol.ProtocolStart.TermRun;
import io.concordat.protocol.SnapshotMark;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a replica concludes from its disk at a start. */
class RecoveryTest {
    private final InMemoryDisk disk = new InMemoryDisk();

    @Test
    void aWholeLogIsTrusted() throws Exception {
        LogFixture node = LogFixture.fresh(disk)
                .promise(1, 1)
                .append(1, 3)
                .promise(4, 3)
                .append(4, 2)
                .idle();

        OpenedLog next = LogFixture.open(disk, 0);

        assertThat(next.recovery()).isEqualTo(new Recovery.Intact());
        assertThat(next.tail()).isEqualTo(node.tail);
        assertThat(next.hardState()).isEqualTo(new HardState(4, 3));
        assertThat(next.terms()).containsExactly(new TermRun(1, 0), new TermRun(2, 1), new TermRun(5, 4));
        assertThat(next.configurations()).hasSize(1);
        assertThat(next.configurations().get(0).membership()).isEqualTo(LogFixture.GENESIS);
        assertThat(next.lastProposedNanos()).isEqualTo(5_000);
        assertThat(next.firstIndex()).isEqualTo(1);
    }

    @Test
    void eachStartHasItsNumber() throws Exception {
        assertThat(LogFixture.fresh(disk).opened.bootCounter()).isEqualTo(1);
        assertThat(LogFixture.open(disk, 0).bootCounter()).isEqualTo(2);
        assertThat(LogFixture.open(disk, 0).bootCounter()).isEqualTo(3);
    }

    /** The first message of a new leader often ends with an entry of an older term than the one it replaces. */
    @Test
    void F28_aLogThatANewLeaderShortenedIsIntact() throws Exception {
        LogFixture node = LogFixture.fresh(disk).append(2, 2).idle();

        node.replace(2, 1).written();

        OpenedLog next = LogFixture.open(disk, 0);
        assertThat(next.tail().index()).isEqualTo(2);
        assertThat(next.recovery()).isEqualTo(new Recovery.Intact());
    }

    @Test
    void aLostTailIsAShortLogUntilItIsRefilled() throws Exception {
        LogFixture node = LogFixture.fresh(disk).append(1, 5).idle();
        LogTail known = node.tail;
        cut(5, 6);

        LogFixture short1 = LogFixture.restart(disk);
        assertThat(short1.opened.recovery()).isEqualTo(new Recovery.ShortLog(known.term(), known.index()));
        assertThat(short1.tail.index()).isEqualTo(4);

        // Restarted before it was refilled: it must still be known as short.
        short1.append(1, 1).idle();
        LogFixture short2 = LogFixture.restart(disk);
        assertThat(short2.opened.recovery()).isEqualTo(new Recovery.ShortLog(known.term(), known.index()));

        short2.append(1, 1).idle();
        assertThat(LogFixture.open(disk, 0).recovery()).isEqualTo(new Recovery.Intact());
    }

    @Test
    void aLogThatLostEverythingButItsWatermarkIsShort() throws Exception {
        LogFixture.fresh(disk).append(1, 5).idle();
        cut(1, 6);
        LogFixture.tamper(disk, new Change.Delete(RecordFormat.key(0, RecordKind.HARD_STATE, 0)));

        OpenedLog next = LogFixture.open(disk, 0);

        assertThat(next.recovery()).isEqualTo(new Recovery.ShortLog(1, 6));
        assertThat(next.tail().index()).isEqualTo(1);
    }

    @Test
    void aTruncationByALaterTermIsLegal() throws Exception {
        // The watermark still says (1, 6) at a power cut: drain k's slot comes after k's sync.
        LogFixture node = LogFixture.fresh(disk).append(1, 5).idle();
        node.replace(4, 2).written();

        OpenedLog next = LogFixture.open(disk, 0);

        assertThat(next.recovery()).isEqualTo(new Recovery.Intact());
        assertThat(next.tail()).isEqualTo(node.tail);
        assertThat(next.tail().index()).isEqualTo(4);
    }

    @Test
    void theWatermarkFollowsATruncationDown() throws Exception {
        LogFixture.fresh(disk).append(1, 5).idle().replace(4, 2).idle();
        LogFixture next = LogFixture.restart(disk);
        next.append(2, 1).idle();
        cut(5, 6);
        assertThat(LogFixture.open(disk, 0).recovery()).isEqualTo(new Recovery.ShortLog(2, 5));
    }

    @Test
    void R37_aWipedDiskIsAStateLossUntilTheReplicaHasRecovered() throws Exception {
        LogFixture first = LogFixture.restart(disk);
        assertThat(first.opened.recovery()).isInstanceOf(Recovery.StateLoss.class);
        assertThat(first.tail.index()).isEqualTo(1);
        first.promise(7, 0).append(7, 2).idle();

        LogFixture second = LogFixture.restart(disk);
        assertThat(second.opened.recovery()).isInstanceOf(Recovery.StateLoss.class);
        assertThat(second.opened.hardState()).isEqualTo(new HardState(7, 0));
        second.writer.recovered(second.opened.log(), 0);
        second.idle();

        assertThat(LogFixture.open(disk, 0).recovery()).isEqualTo(new Recovery.Intact());
    }

    @Test
    void aRollbackThatAPeerDetectedIsStillKnownAfterARestart() throws Exception {
        LogFixture node = LogFixture.fresh(disk).append(1, 2).idle();
        node.writer.stateLost(node.opened.log());
        node.idle();
        assertThat(LogFixture.open(disk, 0).recovery()).isInstanceOf(Recovery.StateLoss.class);
        assertThat(LogFixture.open(disk, 0).recovery()).isInstanceOf(Recovery.StateLoss.class);
    }

    @Test
    void R04_aVoteOnlyInTheLogIsKept() throws Exception {
        LogFixture node = LogFixture.fresh(disk).promise(3, 0).written();
        Bytes[] before = {disk.slots(0).read(0), disk.slots(0).read(1)};
        node.promise(3, 2).written();
        disk.slots(0).write(0, before[0]);
        disk.slots(0).write(1, before[1]);
        assertThat(LogFixture.open(disk, 0).hardState()).isEqualTo(new HardState(3, 2));
    }

    @Test
    void aVoteOnlyInTheWatermarkIsKept() throws Exception {
        LogFixture node = LogFixture.fresh(disk).promise(3, 1).written();
        Bytes key = RecordFormat.key(0, RecordKind.HARD_STATE, 0);
        Bytes before = disk.store().get(key);
        node.promise(4, 2).written();
        LogFixture.tamper(disk, new Change.Put(key, before));
        assertThat(LogFixture.open(disk, 0).hardState()).isEqualTo(new HardState(4, 2));
    }

    @Test
    void aTornSlotLeavesTheOther() throws Exception {
        LogFixture node =
                LogFixture.fresh(disk).append(1, 1).idle().append(1, 1).idle();
        for (int slot = 0; slot < 2; slot++) {
            Bytes good = disk.slots(0).read(slot);
            disk.slots(0).write(slot, LogFixture.flip(good, 300));
            OpenedLog next = LogFixture.open(disk, 0);
            assertThat(next.recovery()).isEqualTo(new Recovery.Intact());
            assertThat(next.tail()).isEqualTo(node.tail);
        }
    }

    /** A peer that has met this start would otherwise take the disk for an old copy. */
    @Test
    void aStartSurvivesTheLossOfEitherSlot() throws Exception {
        LogFixture.fresh(disk);
        for (int slot = 0; slot < 2; slot++) {
            assertThat(Watermark.decode(disk.slots(0).read(slot)).starts().boot())
                    .isEqualTo(1);
        }
    }

    @Test
    void S05_damageInTheMiddleIsNamedAndRefused() throws Exception {
        LogFixture.fresh(disk).append(1, 5).idle();
        Bytes key = LogFixture.batchKey(3);
        Bytes good = disk.store().get(key);
        for (int bit : new int[] {5, 100, 300, good.length() * 8 - 1}) {
            LogFixture.tamper(disk, new Change.Put(key, LogFixture.flip(good, bit)));
            refused(ErrorCode.STORAGE_FAILED, "BATCH under key " + key.toHex());
        }
        LogFixture.tamper(disk, new Change.Delete(key));
        refused(ErrorCode.STORAGE_FAILED, "BATCH 4: follows 2");
    }

    @Test
    void anIntactRecordOfAnotherHistoryBreaksTheChain() throws Exception {
        InMemoryDisk other = new InMemoryDisk();
        LogFixture.fresh(other).append(2, 5).idle();
        LogFixture.fresh(disk).append(1, 5).idle();
        Bytes key = LogFixture.batchKey(4);
        LogFixture.tamper(disk, new Change.Put(key, other.store().get(key)));
        refused(ErrorCode.STORAGE_FAILED, "BATCH 4: its hash does not continue the chain");
    }

    @Test
    void aWatermarkWithAnotherEntryAtItsIndexIsRefused() throws Exception {
        InMemoryDisk other = new InMemoryDisk();
        LogFixture.fresh(other).append(1, 1).replace(2, 1).idle();
        LogFixture node = LogFixture.fresh(disk).append(1, 1).idle();
        LogTail different = new LogTail(1, 2, Hash.of(Bytes.utf8("another")));
        Watermark newest = new Watermark(
                Owner.of(node.context, 1),
                99,
                new OwnIncarnations(1, 0, List.of()),
                HardState.INITIAL,
                different,
                false,
                false,
                0,
                List.of(),
                0,
                0,
                0);
        disk.slots(0).write(0, newest.encode());
        refused(ErrorCode.STORAGE_FAILED, "entry 2 of term 1");
    }

    @Test
    void theDiskOfAnotherReplicaIsRefused() throws Exception {
        LogFixture.fresh(disk).append(1, 1).idle();
        Membership genesis = LogFixture.GENESIS;
        var otherCluster = new io.concordat.batch.GroupContext(Bytes.wrap(new byte[16]), 0, 1);
        refused(
                ErrorCode.WRONG_CLUSTER,
                "belongs to cluster",
                () -> RecordLog.open(new LogSetup(disk, otherCluster, genesis, 1, Limits.DEFAULTS)));
        refused(
                ErrorCode.WRONG_IDENTITY,
                "of node 1, not to group 0 of node 2",
                () -> RecordLog.open(new LogSetup(disk, LogFixture.context(0), genesis, 2, Limits.DEFAULTS)));
        Membership other = new Membership(2, genesis.members(), genesis.clientKeys());
        refused(
                ErrorCode.WRONG_CONFIGURATION,
                "genesis",
                () -> RecordLog.open(new LogSetup(disk, LogFixture.context(0), other, 1, Limits.DEFAULTS)));
        for (int slot = 0; slot < 2; slot++) {
            disk.slots(5).write(slot, disk.slots(0).read(slot));
        }
        refused(ErrorCode.WRONG_IDENTITY, "belongs to group 0", () -> LogFixture.open(disk, 5));
        // Also when the slots are gone: the log names its owner too.
        disk.slots(0).write(0, Bytes.wrap(new byte[SlotFile.SLOT_BYTES]));
        disk.slots(0).write(1, Bytes.wrap(new byte[SlotFile.SLOT_BYTES]));
        refused(
                ErrorCode.WRONG_IDENTITY,
                "the log belongs to",
                () -> RecordLog.open(new LogSetup(disk, LogFixture.context(0), genesis, 2, Limits.DEFAULTS)));
    }

    @Test
    void aNewerFormatIsRefused() throws Exception {
        LogFixture.fresh(disk).append(1, 1).idle();
        Bytes key = LogFixture.batchKey(2);
        byte[] newer = disk.store().get(key).toArray();
        newer[4] = 2;
        Bytes body = Bytes.wrap(newer).slice(4, newer.length - 4);
        Bytes value = Bytes.concat(new ByteWriter(4).u32(RecordFormat.crc(body)).toBytes(), body);
        LogFixture.tamper(disk, new Change.Put(key, value));
        refused(ErrorCode.WRONG_VERSION, "newer version");
    }

    @Test
    void aUsedDiskIsNotFormattedButAnInterruptedFormattingIsRepeated() throws Exception {
        RecordLog.format(disk, LogFixture.context(0), LogFixture.GENESIS, 1);
        LogFixture node = LogFixture.fresh(disk);
        assertThat(node.opened.recovery()).isEqualTo(new Recovery.Intact());
        refused(ErrorCode.STORAGE_FAILED, "already in use", () -> LogFixture.fresh(disk));
    }

    @Test
    void aRecordThatIsDamagedAfterOpeningIsNotRead() throws Exception {
        LogFixture node = LogFixture.fresh(disk).append(1, 5).idle();
        RecordLog log = node.opened.log();
        assertThat(log.read(2, 6, 1 << 20)).extracting(LogEntry::index).containsExactly(2L, 3L, 4L, 5L, 6L);
        assertThat(log.read(2, 6, 1)).hasSize(1);
        assertThat(log.read(7, 9, 1 << 20)).isEmpty();
        Bytes key = LogFixture.batchKey(4);
        Bytes good = disk.store().get(key);
        for (int bit = 0; bit < good.length() * 8; bit += 7) {
            LogFixture.tamper(disk, new Change.Put(key, LogFixture.flip(good, bit)));
            assertThatThrownBy(() -> log.read(3, 6, 1 << 20)).isInstanceOf(StorageException.class);
        }
        LogFixture.tamper(disk, new Change.Delete(key));
        assertThatThrownBy(() -> log.read(3, 6, 1 << 20)).hasMessageContaining("missing");
    }

    @Test
    void R70_recordsLeftBelowASnapshotMarkDoNotMatter() throws Exception {
        // Crash between the mark and the deletion of what it replaces: some of the older records are left.
        LogFixture node = LogFixture.fresh(disk).append(1, 6).idle();
        LogEntry fourth = node.opened.log().read(4, 4, 1 << 20).get(0);
        node.submit(List.of(mark(fourth).toRecord()), null, null);
        node.idle();
        LogFixture.tamper(disk, new Change.Delete(LogFixture.batchKey(1)));
        LogFixture.tamper(disk, new Change.Delete(LogFixture.batchKey(3)));

        OpenedLog next = LogFixture.open(disk, 0);

        assertThat(next.firstIndex()).isEqualTo(5);
        assertThat(next.tail()).isEqualTo(node.tail);
        assertThat(next.recovery()).isEqualTo(new Recovery.Intact());
    }

    @Test
    void aLogThatEndsBelowItsSnapshotBeginsAgainAfterIt() throws Exception {
        LogFixture node = LogFixture.fresh(disk).append(1, 6).idle();
        LogEntry fourth = node.opened.log().read(4, 4, 1 << 20).get(0);
        LogEntry second = node.opened.log().read(2, 2, 1 << 20).get(0);
        SnapshotMark snapshot = mark(fourth).snapshot();
        LogTail boundary = new LogTail(second.term(), 2, second.hash());
        node.submit(List.of(new LogStart(boundary, snapshot.membership(), 1, snapshot).toRecord()), null, null);
        node.idle();
        cut(4, 7);

        OpenedLog next = LogFixture.open(disk, 0);

        assertThat(next.tail()).isEqualTo(snapshot.id().position());
        assertThat(next.firstIndex()).isEqualTo(5);
        assertThat(next.recovery()).isInstanceOf(Recovery.ShortLog.class);
        // Opened once more, nothing of the torn log is left.
        OpenedLog again = LogFixture.open(disk, 0);
        assertThat(again.tail()).isEqualTo(snapshot.id().position());
        assertThat(again.log().read(1, 9, 1 << 20)).isEmpty();
    }

    @Test
    void aLogThatContradictsItsSnapshotIsDamaged() throws Exception {
        LogFixture node = LogFixture.fresh(disk).append(1, 6).idle();
        LogEntry fourth = node.opened.log().read(4, 4, 1 << 20).get(0);
        LogEntry third = node.opened.log().read(3, 3, 1 << 20).get(0);
        LogEntry second = node.opened.log().read(2, 2, 1 << 20).get(0);
        SnapshotMark correct = mark(fourth).snapshot();
        SnapshotId wrong = new SnapshotId(4, fourth.term(), third.hash(), Hash.ZERO, Hash.ZERO, 1, 1);
        SnapshotMark other = new SnapshotMark(wrong, correct.membership(), 0);
        LogTail boundary = new LogTail(second.term(), 2, second.hash());
        node.submit(List.of(new LogStart(boundary, correct.membership(), 1, other).toRecord()), null, null);
        node.idle();
        refused(ErrorCode.STORAGE_FAILED, "where its snapshot holds");
    }

    private static LogStart mark(LogEntry last) {
        SnapshotId id = new SnapshotId(last.index(), last.term(), last.hash(), Hash.ZERO, Hash.ZERO, 1, 1);
        Membership members = LogFixture.GENESIS;
        return new LogStart(id.position(), members, 1, new SnapshotMark(id, members, 7));
    }

    private void cut(long from, long to) {
        LogFixture.tamper(disk, new Change.DeleteRange(LogFixture.batchKey(from), LogFixture.batchKey(to + 1)));
    }

    private interface Opening {
        Object run() throws Exception;
    }

    private void refused(ErrorCode code, String message) {
        refused(code, message, () -> LogFixture.open(disk, 0));
    }

    private static void refused(ErrorCode code, String message, Opening opening) {
        assertThatThrownBy(opening::run)
                .isInstanceOfSatisfying(
                        StorageException.class, e -> assertThat(e.code()).isEqualTo(code))
                .hasMessageContaining(message);
    }
}
