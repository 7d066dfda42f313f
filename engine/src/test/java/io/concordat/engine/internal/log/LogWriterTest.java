package io.concordat.engine.internal.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordat.bytes.Bytes;
import io.concordat.bytes.Hash;
import io.concordat.config.Limits;
import io.concordat.engine.internal.log.disk.Completion.Awaited;
import io.concordat.engine.internal.log.disk.InMemoryDisk;
import io.concordat.protocol.LogWrite;
import io.concordat.protocol.LogWrite.RecordKey;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.runtime.internal.Invariant;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogWriterTest {
    private static final long SLOT_LAG = 10_000_000;
    private static final long SYNC_LAG = 500_000_000;

    private final InMemoryDisk memory = new InMemoryDisk();
    private final SlowDisk disk = new SlowDisk(memory);

    private LogFixture started() throws Exception {
        LogFixture node = LogFixture.fresh(disk);
        disk.asked.clear();
        disk.hold();
        return node;
    }

    @Test
    void S02_S10_whateverWaitsBecomesOneWrite() throws Exception {
        LogFixture node = started();
        node.append(1, 3).written();
        assertThat(disk.asked).containsExactly("log 3");
        node.append(1, 4).written();
        assertThat(disk.asked).as("nothing more while one is in progress").containsExactly("log 3");
        assertThat(node.reported).isEmpty();

        disk.finish(0);
        node.written();

        assertThat(node.reported).containsExactly("written 1", "written 2", "written 3");
        assertThat(disk.asked).contains("log 4");
    }

    @Test
    void aPatientWriteWaitsForTheNextOneOrForHurry() throws Exception {
        LogFixture node = started();
        node.appendPatiently(1).written();
        assertThat(disk.asked).isEmpty();
        node.append(1, 1).written();
        assertThat(disk.asked).as("in the order of their submission").containsExactly("log 2");
        disk.finish(0);
        node.written();
        assertThat(node.reported).containsExactly("written 1", "written 2");
        assertThat(node.opened.log().durable()).isEqualTo(3);

        node.appendPatiently(1).written();
        assertThat(disk.asked).containsExactly("log 2");
        node.writer.flush();
        node.writer.flush();
        node.written();
        assertThat(disk.asked).containsExactly("log 2", "log 1");
        assertThat(node.opened.log().durable()).as("not yet").isEqualTo(3);
    }

    @Test
    void aPatientWriteThatArrivesDuringASyncGetsNoSyncOfItsOwn() throws Exception {
        LogFixture node = started();
        node.append(1, 1).written();
        node.appendPatiently(1).written();
        disk.finish(0);
        node.written();
        assertThat(disk.asked).containsExactly("log 1");

        node.append(1, 1).written();
        assertThat(disk.asked).containsExactly("log 1", "log 2");
    }

    @Test
    void theWatermarkOfADrainIsWrittenBesideTheNextAndNeverBefore() throws Exception {
        LogFixture node = started();
        node.append(1, 2).written();
        assertThat(disk.asked).containsExactly("log 2");
        node.append(1, 1);
        node.loop.advance(SLOT_LAG);
        disk.finish(0);
        node.written();
        assertThat(disk.asked).containsExactly("log 2", "slot 3 t0", "log 1");
        disk.finish(0);
        node.written();
        assertThat(node.reported).containsExactly("written 1", "written 2", "written 3");
    }

    @Test
    void drainsInQuickSuccessionShareOneWatermark() throws Exception {
        LogFixture node = started();
        node.append(1, 2).written();
        for (int drain = 1; drain <= 3; drain++) {
            node.append(1, 1);
            node.loop.advance(SLOT_LAG / 4);
            disk.finish(0);
            node.written();
        }
        assertThat(disk.asked).containsExactly("log 2", "log 1", "log 1", "log 1");

        node.append(1, 1);
        node.loop.advance(SLOT_LAG / 4);
        disk.finish(0);
        node.written();
        assertThat(disk.asked).endsWith("slot 6 t0", "log 1");
    }

    @Test
    void anIdleWriterBringsTheWatermarkUpToDate() throws Exception {
        LogFixture node = started();
        node.append(1, 2).written();
        disk.finish(0);
        node.written();
        node.loop.advance(9_000_000);
        assertThat(disk.asked).containsExactly("log 2");
        node.loop.advance(1_000_000);
        assertThat(disk.asked).containsExactly("log 2", "slot 3 t0");
        node.loop.advance(SYNC_LAG - 1);
        assertThat(disk.asked).doesNotContain("slot sync");
        node.loop.advance(1);
        assertThat(disk.asked).containsExactly("log 2", "slot 3 t0", "slot sync");
    }

    @Test
    void S20_aWriteThatFollowsAWatermarkGetsItsOwnWithinTheShortLag() throws Exception {
        LogFixture node = started();
        appendAndSync(node);
        node.loop.advance(SLOT_LAG);
        appendAndSync(node);
        node.loop.advance(SLOT_LAG);

        assertThat(disk.asked).containsExactly("log 1", "slot 2 t0", "log 1", "slot 3 t0");
    }

    @Test
    void underLoadTheWatermarkIsSyncedTwiceASecondAndNoPromiseWaitsForIt() throws Exception {
        LogFixture node = started();
        for (long passed = 0; passed <= SYNC_LAG; passed += SLOT_LAG) {
            assertThat(disk.asked).doesNotContain("slot sync");
            appendAndSync(node);
            node.loop.advance(SLOT_LAG);
        }
        assertThat(disk.asked).containsOnlyOnce("slot sync");

        node.reported.clear();
        node.append(1, 1).written();
        disk.finish(1);
        node.written();
        assertThat(node.reported).singleElement().asString().startsWith("written");
    }

    @Test
    void S21_allWritesBetweenTwoSyncsGoToOneSlot() throws Exception {
        LogFixture node = started();
        List<Bytes> synced = slots();
        for (int i = 0; i < 3; i++) {
            appendAndSync(node);
            node.loop.advance(SLOT_LAG);
        }
        List<Bytes> unsynced = slots();
        assertThat(unsynced)
                .filteredOn(synced::contains)
                .as("what a power cut cannot tear")
                .hasSize(1);

        node.loop.advance(SYNC_LAG);
        disk.finish(0);
        appendAndSync(node);
        node.loop.advance(SLOT_LAG);
        assertThat(slots()).filteredOn(unsynced::contains).hasSize(1).doesNotContainAnyElementsOf(synced);
    }

    @Test
    void S22_aStartSyncsTheSlotThatItFindsBeforeItOverwritesTheOther() throws Exception {
        LogFixture.fresh(disk);
        disk.asked.clear();

        LogFixture.restart(disk);

        assertThat(disk.asked).filteredOn(asked -> asked.startsWith("slot")).startsWith("slot sync", "slot 1 t0");
    }

    /** A group is added on a loop of the running node. */
    @Test
    void openingALogThatHasNotBegunWaitsForNoDisk() throws Exception {
        LogFixture node = LogFixture.fresh(disk);
        disk.asked.clear();

        RecordLog.unbegun(
                new RecordLog.LogSetup(disk, node.context, LogFixture.GENESIS, LogFixture.SELF, Limits.DEFAULTS),
                node.opened.log().starts(),
                RecordLog.Past.AS_RECORDED);

        assertThat(disk.asked).isEmpty();
    }

    @Test
    void S23_aStateLossIsSyncedWithTheNextWatermark() throws Exception {
        LogFixture node = started();
        node.writer.stateLost(node.opened.log());
        node.idle();

        assertThat(disk.asked).containsExactly("slot 1 t0", "slot sync");
    }

    private void appendAndSync(LogFixture node) {
        node.append(1, 1).written();
        disk.finish(0);
        node.written();
    }

    private List<Bytes> slots() throws IOException {
        return List.of(memory.slots(0).read(0), memory.slots(0).read(1));
    }

    @Test
    void aHardStateCountsOnlyWhenLogAndThenSlotAreSynced() throws Exception {
        LogFixture node = started();
        node.promise(2, 1).written();
        disk.finish(0);
        node.written();
        assertThat(disk.asked).containsExactly("log 1", "slot 1 t2", "slot sync");
        assertThat(node.reported).as("the log is synced, the slot is not").isEmpty();
        disk.finish(0);
        node.written();
        assertThat(node.reported).containsExactly("written 1");
    }

    @Test
    void F28_theWatermarkShowsAShorterLogBeforeTheLogIsCut() throws Exception {
        LogFixture node = started();
        node.append(2, 2).written();
        disk.finish(0);
        node.idle();
        disk.asked.clear();

        node.replace(2, 1).written();
        assertThat(disk.asked).containsExactly("slot 2 t0", "slot sync");
        disk.finish(0);
        node.written();
        assertThat(disk.asked).endsWith("log 3");
        assertThat(node.reported).containsExactly("written 1", "written 2");
        disk.finish(0);
        node.written();
        assertThat(node.reported).endsWith("written 3");
    }

    @Test
    void aSlotSyncBegunEarlierDoesNotCoverAHardState() throws Exception {
        LogFixture node = started();
        node.append(1, 1).written();
        node.promise(2, 1);
        node.writer.recovered(node.opened.log(), 1);
        node.loop.advance(SLOT_LAG);
        disk.finish(0);
        node.written();
        assertThat(disk.asked).containsExactly("log 1", "slot 2 t0", "slot sync", "log 1");
        disk.finish(1);
        node.written();
        assertThat(node.reported).containsExactly("written 1");
        disk.finish(0);
        node.written();
        assertThat(disk.asked.subList(4, 6)).containsExactly("slot 2 t2", "slot sync");
        assertThat(node.reported).containsExactly("written 1");
        disk.finish(0);
        node.written();
        assertThat(node.reported).containsExactly("written 1", "written 2");
    }

    @Test
    void R02_R44_R45_oneFailureFailsEverythingPermanently() throws Exception {
        LogFixture node = started();
        node.append(1, 1).written();
        node.append(1, 2);
        disk.fail(0);
        node.written();
        assertThat(node.reported).containsExactly("failed 1", "failed 2", "failed 3");

        // The disk works again; the writer must not try again.
        node.append(1, 1).written();
        assertThat(node.reported).endsWith("failed 4");
        assertThat(disk.asked).containsExactly("log 1");
    }

    @Test
    void aFailedSlotSyncFailsThePromiseThatNeedsIt() throws Exception {
        LogFixture node = started();
        node.promise(2, 1).written();
        disk.finish(0);
        node.written();
        disk.fail(0);
        node.written();
        assertThat(node.reported).containsExactly("failed 1");
    }

    @Test
    void closingWritesTheWatermarkAndThenRefuses() throws Exception {
        LogFixture node = started();
        Awaited closed = new Awaited();
        node.append(1, 2).written();
        node.writer.close(List.of(node.opened.log()), closed);
        disk.finish(0);
        node.written();
        assertThat(disk.asked).containsExactly("log 2", "slot 3 t0", "slot sync");
        assertThat(closed.finished()).isFalse();
        disk.finish(0);
        node.written();
        closed.await("closing");
        node.append(1, 1).written();
        assertThat(node.reported).endsWith("failed 3");
    }

    @Test
    void R41_aWriteOfAnOverwrittenEntryDoesNotReportItsSuccessor() throws Exception {
        // ABA: both writes touch index 2; each is reported for itself, in order, after its own sync.
        LogFixture node = started();
        node.append(1, 1).written();
        node.replace(2, 2);
        disk.finish(0);
        node.written();
        assertThat(node.reported).containsExactly("written 1");
        disk.finish(0);
        node.written();
        assertThat(node.reported).containsExactly("written 1", "written 2");
        assertThat(node.opened.log().read(2, 2, 1 << 20).get(0).term()).isEqualTo(2);
    }

    @Test
    void aDrainIsBoundedInBytes() throws Exception {
        LogFixture node = started();
        Bytes payload = Bytes.wrap(new byte[3 << 20]);
        for (int i = 1; i <= 6; i++) {
            RecordKey key = new RecordKey(RecordKind.EVIDENCE, i);
            node.submit(List.of(new RecordOp.Put(key, 1, Hash.ZERO, payload)), null, null);
        }
        node.written();
        assertThat(disk.asked).containsExactly("log 3");
        disk.finish(0);
        node.written();
        assertThat(node.reported).hasSize(3);
        assertThat(disk.asked).endsWith("log 3");
    }

    @Test
    void sequenceNumbersRiseAndTermsDoNotFall() throws Exception {
        LogFixture node = started();
        node.promise(5, 1);
        assertThatThrownBy(() -> node.promise(4, 1)).isInstanceOf(Invariant.Violation.class);
        LogWrite again = new LogWrite(1, List.of(), null, null);
        assertThatThrownBy(() -> node.writer.submit(node.opened.log(), again, null))
                .isInstanceOf(Invariant.Violation.class);
    }

    @Test
    void syncsAndTheirTimesAreMeasured() throws Exception {
        LogFixture node = started();
        long before = node.writer.syncs();
        node.append(1, 5).written();
        node.loop.advance(250_000);
        disk.finish(0);
        node.written();
        assertThat(node.writer.syncs() - before).isEqualTo(1);
        assertThat(node.writer.syncMicrosP50()).isEqualTo(250);
    }
}
