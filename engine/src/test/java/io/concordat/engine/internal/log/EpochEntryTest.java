package io.concordat.engine.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.LogEntry;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.config.Limits;
import io.concordat.engine.conformance.DrivenLoop;
import io.concordat.engine.internal.handover.TestEpochs;
import io.concordat.engine.internal.log.RecordLog.LogSetup;
import io.concordat.engine.internal.log.RecordLog.OpenedLog;
import io.concordat.engine.internal.log.disk.Disk;
import io.concordat.engine.internal.log.disk.InMemoryDisk;
import io.concordat.engine.internal.log.disk.SlotFile;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.protocol.LogWrite;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.ProtocolStart.Recovery;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The write that moves a log into the next epoch, and what a start concludes around it. */
class EpochEntryTest {
    private static final LogWriter.Listener MUST_SUCCEED = new LogWriter.Listener() {
        @Override
        public void written(long ioSeq) {}

        @Override
        public void failed(long ioSeq, String reason) {
            throw new AssertionError(reason);
        }
    };

    private final Configuration raft = TestEpochs.first("raft", 4);
    private final EpochHistory origin = TestEpochs.origin(raft);
    private final List<LogEntry> chain = TestEpochs.chain(origin, 9, 6);
    private final DrivenLoop loop = new DrivenLoop();
    private final InMemoryDisk disk = new InMemoryDisk();

    private OpenedLog open(Disk on) throws StorageException {
        LogSetup setup = new LogSetup(on, origin.context(0), raft.membership(), 1, Limits.DEFAULTS);
        return RecordLog.open(setup.in(EpochRecords.load(on, origin, TestEpochs.VERIFIER)));
    }

    /** A voter in term 9 with six entries, of which the fourth ends the epoch. */
    private RecordLog inTermNine(Disk on) throws StorageException {
        RecordLog.format(on, origin.context(0), raft.membership(), 1);
        RecordLog log = open(on).log();
        List<RecordOp> ops =
                chain.stream().skip(1).<RecordOp>map(RecordOp.Put::of).toList();
        new LogWriter(loop, on, loop, () -> {})
                .submit(
                        log,
                        new LogWrite(1, ops, new HardState(9, 2), TestEpochs.position(chain.get(5))),
                        MUST_SUCCEED);
        loop.runAll();
        return log;
    }

    private void enter(RecordLog log, boolean stateLost) throws MalformedException {
        EpochHistory next = TestEpochs.ended(
                origin, TestEpochs.position(chain.get(3)), raft.next().withProtocol("pbft"));
        new LogWriter(loop, disk, loop, () -> {})
                .enter(
                        log,
                        new LogWriter.Entered(next, EpochRecords.firstPosition(next), stateLost),
                        EpochRecords.enter(next, 0),
                        MUST_SUCCEED);
        loop.runAll();
    }

    private static void copySlots(Disk from, Disk to) throws IOException {
        for (int slot = 0; slot < SlotFile.SLOTS; slot++) {
            to.slots(0).write(slot, from.slots(0).read(slot));
        }
    }

    @Test
    void voidEntriesAndVotesAreGoneAndTheChainContinues() throws Exception {
        enter(inTermNine(disk), false);
        OpenedLog opened = open(disk);
        assertThat(opened.recovery()).isEqualTo(new Recovery.Intact());
        assertThat(opened.hardState()).isEqualTo(HardState.INITIAL);
        assertThat(opened.log().read(1, 9, 1 << 20)).extracting(LogEntry::term).containsExactly(0L, 9L, 9L, 9L, 0L);
    }

    @Test
    void aWatermarkOfTheEpochBeforeShowsNoLoss() throws Exception {
        RecordLog log = inTermNine(disk);
        InMemoryDisk before = new InMemoryDisk();
        copySlots(disk, before);
        enter(log, false);
        copySlots(before, disk);
        OpenedLog opened = open(disk);
        assertThat(opened.recovery()).isEqualTo(new Recovery.Intact());
        assertThat(opened.hardState()).isEqualTo(HardState.INITIAL);
    }

    @Test
    void aLogThatHasLostItsHandoverHasLostItsStateAtEveryStart() throws Exception {
        enter(inTermNine(disk), false);
        InMemoryDisk rolledBack = new InMemoryDisk();
        inTermNine(rolledBack);
        copySlots(disk, rolledBack);
        assertThat(open(rolledBack).recovery()).isInstanceOf(Recovery.StateLoss.class);
        assertThat(open(rolledBack).recovery()).isInstanceOf(Recovery.StateLoss.class);
    }

    @Test
    void aStateLossOutlivesTheHandover() throws Exception {
        enter(inTermNine(disk), true);
        assertThat(open(disk).recovery()).isInstanceOf(Recovery.StateLoss.class);
    }
}
