package io.concordat.engine.internal.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordat.batch.Batch;
import io.concordat.batch.Bundle;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.change.Configuration;
import io.concordat.change.internal.EpochHistory;
import io.concordat.config.Limits;
import io.concordat.engine.conformance.DrivenLoop;
import io.concordat.engine.internal.handover.TestEpochs;
import io.concordat.engine.internal.log.RecordLog.LogSetup;
import io.concordat.engine.internal.log.RecordLog.OpenedLog;
import io.concordat.engine.internal.log.disk.InMemoryDisk;
import io.concordat.engine.internal.log.disk.SlotFile;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.protocol.LogWrite;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.ProtocolStart.Recovery;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** What a disk stores between READY and the handover. It begins empty, which is a state loss. */
class BeforeHandoverTest {
    private static final LogWriter.Listener MUST_SUCCEED = new LogWriter.Listener() {
        @Override
        public void written(long ioSeq) {}

        @Override
        public void failed(long ioSeq, String reason) {
            throw new AssertionError(reason);
        }
    };

    private final Configuration first = TestEpochs.first("raft", 3);
    private final EpochHistory origin = TestEpochs.origin(first);
    private final DrivenLoop loop = new DrivenLoop();
    private final InMemoryDisk disk = new InMemoryDisk();

    @Test
    void readyOutlivesRestarts() throws Exception {
        long signed = ready(start(11).log(), 0);
        RecordLog second = start(22).log();

        assertThat(ready(second, 0)).isEqualTo(signed);
        assertThat(start(33).log().lossEndsIn(handoverWith(signed), 0)).isTrue();
    }

    @Test
    void readyOfTheLostDiskEndsNoLoss() throws Exception {
        assertThat(start(11).log().lossEndsIn(handoverWith(7), 0)).isFalse();
    }

    @Test
    void readyDoesNotCoverALaterSignOfALoss() throws Exception {
        long signed = ready(start(11).log(), 0);
        RecordLog second = start(22).log();
        new LogWriter(loop, disk, loop, () -> {}).stateLost(second);

        assertThat(second.lossEndsIn(handoverWith(signed), 0)).isFalse();
    }

    @Test
    void afterReadyTheStartsOfTheLostDiskProveNoFurtherLoss() throws Exception {
        ready(start(11).log(), 5);

        assertThat(start(22).log().starts().lacks(5, 7)).isFalse();
    }

    @Test
    void aLossEndsAlsoAfterACrashBetweenTheHandoverAndItsWatermark() throws Exception {
        RecordLog log = start(11).log();
        EpochHistory next = handoverWith(ready(log, 0));
        List<Bytes> before = slots();
        enter(log, next);
        putSlots(before);

        assertThat(start(22).recovery()).isEqualTo(new Recovery.Intact());
    }

    @Test
    void readyDoesNotCoverALogThatHasLostItsHandover() throws Exception {
        RecordLog log = start(11).log();
        EpochHistory next = handoverWith(ready(log, 0));
        new LogWriter(loop, disk, loop, () -> {})
                .enter(
                        log,
                        new LogWriter.Entered(next, EpochRecords.firstPosition(next), true),
                        List.of(),
                        MUST_SUCCEED);
        loop.runAll();

        assertThat(start(22).log().lossEndsIn(next, 0)).isFalse();
    }

    @Test
    void theDataFormatRisesJustBeforeAChangeIsStored() throws Exception {
        RecordLog log = start(11).log();
        List<Integer> bodiesAtRaise = new ArrayList<>();
        LogWriter writer = new LogWriter(
                loop,
                disk,
                loop,
                () -> bodiesAtRaise.add(
                        log.records(RecordKind.BODY, 1, 9, 1 << 20).size()));
        Bundle.Identity from = new Bundle.Identity(
                TestEpochs.CLUSTER, 0, TestEpochs.CLUSTER, TestEpochs.signer(9).publicKey());
        Bundle ordinary = Bundle.keepAlive(from, 1, 0, 0, TestEpochs.signer(9)::sign);
        Bundle change = Bundle.change(from, Bytes.utf8("change"), TestEpochs.signer(9)::sign);

        for (List<Bundle> bundles : List.of(List.of(ordinary), List.of(ordinary, change), List.of(change))) {
            long number = log.nextIoSeq();
            RecordOp body = RecordOp.Put.body(Hash.ZERO, Batch.of(number, 0, 0, bundles));
            writer.submit(log, new LogWrite(number, List.of(body), null, null), MUST_SUCCEED);
            loop.runAll();
        }

        assertThat(bodiesAtRaise).containsExactly(1);
    }

    private OpenedLog start(long incarnation) throws StorageException {
        LogSetup setup =
                new LogSetup(disk, origin.context(0), first.membership(), 1, Limits.DEFAULTS).startedAs(incarnation);
        EpochHistory entered = EpochRecords.load(disk, origin, TestEpochs.VERIFIER);
        return RecordLog.open(entered == null ? setup : setup.in(entered));
    }

    /** {@code atPeers}: the highest start of the lost disk that a peer has seen. */
    private long ready(RecordLog log, long atPeers) {
        CompletableFuture<Long> incarnation =
                new LogWriter(loop, disk, loop, () -> {}).incarnationForReady(List.of(log), atPeers);
        loop.runAll();
        loop.advance(1_000_000_000L);
        assertThat(incarnation).isDone();
        return incarnation.join();
    }

    private EpochHistory handoverWith(long ready) throws MalformedException {
        return TestEpochs.ended(
                origin, TestEpochs.position(TestEpochs.chain(origin, 0, 1).get(0)), first.next(), Map.of(1, ready));
    }

    private void enter(RecordLog log, EpochHistory next) {
        new LogWriter(loop, disk, loop, () -> {})
                .enter(
                        log,
                        new LogWriter.Entered(next, EpochRecords.firstPosition(next), false),
                        EpochRecords.enter(next, 0),
                        MUST_SUCCEED);
        loop.runAll();
    }

    private List<Bytes> slots() throws IOException {
        return List.of(disk.slots(0).read(0), disk.slots(0).read(1));
    }

    private void putSlots(List<Bytes> slots) throws IOException {
        for (int slot = 0; slot < SlotFile.SLOTS; slot++) {
            disk.slots(0).write(slot, slots.get(slot));
        }
    }
}
