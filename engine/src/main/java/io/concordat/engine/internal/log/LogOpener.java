package io.concordat.engine.internal.log;

import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.batch.internal.BatchDate;
import io.concordat.bytes.MalformedException;
import io.concordat.change.internal.CopyNotice;
import io.concordat.config.Membership;
import io.concordat.engine.internal.log.RecordFormat.StoredHardState;
import io.concordat.engine.internal.log.RecordFormat.StoredRecord;
import io.concordat.engine.internal.log.RecordLog.LogSetup;
import io.concordat.engine.internal.log.RecordLog.OpenedLog;
import io.concordat.engine.internal.log.Watermark.OwnIncarnations;
import io.concordat.engine.internal.log.Watermark.Owner;
import io.concordat.engine.internal.log.disk.Completion.Awaited;
import io.concordat.engine.internal.log.disk.KeyValueStore;
import io.concordat.engine.internal.log.disk.StorageException;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.ProtocolStart.Recovery;
import io.concordat.text.internal.Logs;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The steps from a disk to an open log. */
final class LogOpener {
    private final LogSetup setup;
    private final Owner owner;
    private final int group;
    private final WatermarkSlots slots;

    LogOpener(LogSetup setup) throws StorageException {
        this.setup = setup;
        this.owner = setup.owner();
        this.group = owner.group();
        this.slots = WatermarkSlots.open(setup.disk(), owner);
        slots.logIsIn(setup.history(), setup.incarnation());
    }

    OpenedLog unbegun(OwnIncarnations starts, RecordLog.Past past) {
        Watermark found = slots.found();
        boolean lost = found == null
                ? past != RecordLog.Past.NONE
                : past == RecordLog.Past.LOST || found.stateLost() || slots.copiedWhileRunning();
        slots.start(starts, HardState.INITIAL, LogTail.EMPTY, null, lost);
        Recovery recovery = lost ? new Recovery.StateLoss("the log of the group is missing") : new Recovery.Intact();

        // How far earlier records reach is unknown.
        RecordLog log = new RecordLog(setup, slots, Long.MAX_VALUE - 1, 0, 0);
        return new OpenedLog(
                log,
                HardState.INITIAL,
                recovery,
                LogTail.EMPTY,
                LogTail.EMPTY,
                null,
                List.of(),
                List.of(),
                0,
                BatchDate.NONE,
                starts.boot());
    }

    /** {@code wallMillis} is asked only if the group's only member starts from a copy. */
    OpenedLog open(LongSupplier wallMillis) throws StorageException {
        Watermark watermark = slots.found();
        StoredHardState stored = storedHardState(setup);
        LogContents contents = LogContents.walk(
                setup,
                watermark == null ? 0 : watermark.tail().index(),
                entry -> {},
                setup.disk().store()::scanChecked);
        // A group of one has no other member to recover from: a copy of its disk is all there is.
        boolean copied = slots.copiedWhileRunning() && setup.voters() > 1;
        Recovery recovery = RecoveryDecision.judge(watermark, copied, contents.tail, contents.seen);
        HardState hardState = RecoveryDecision.later(
                stored.hardState(), watermark == null ? HardState.INITIAL : watermark.hardState());
        long boots = 1 + Math.max(stored.bootCounter(), slots.starts().boot());
        boolean empty = contents.tail.index() == 0;
        if (empty) {
            contents = LogContents.ofGenesis(setup);
        }
        if (slots.isCopy() && setup.voters() == 1 && !empty && recovery instanceof Recovery.Intact) {
            // In a term of its own, as if it had been elected. The watermark names this file only afterwards, so a
            // crash in between repeats the notice.
            hardState = new HardState(Math.max(hardState.term(), contents.tail.term()) + 1, owner.node());
            noteCopy(contents, new StoredHardState(owner, hardState, stored.bootCounter()), wallMillis.getAsLong());
        }
        LogTail lost = watermark != null && mustReturn(recovery, watermark, contents.tail) ? watermark.tail() : null;
        slots.start(
                slots.starts().start(boots, setup.incarnation()),
                hardState,
                contents.tail,
                lost,
                recovery instanceof Recovery.StateLoss);
        persist(empty, contents.restart(setup.context().epoch()), new StoredHardState(owner, hardState, boots));
        // The other slot too: if one damaged slot could lose this start, peers would report a rollback.
        slots.writeSynced();
        RecordLog log = new RecordLog(setup, slots, contents.tail.index(), hardState.term(), contents.bytes);
        return new OpenedLog(
                log,
                hardState,
                recovery,
                contents.tail,
                contents.boundary,
                contents.snapshot(),
                contents.terms,
                contents.configurations,
                contents.lastProposedNanos,
                contents.lastDate,
                boots);
    }

    private void noteCopy(LogContents contents, StoredHardState elected, long wallMillis) throws StorageException {
        long index = contents.tail.index() + 1;
        GroupContext context = setup.contextAt(index);
        LogEntry notice = LogChain.append(
                contents.tail.hash(),
                elected.hardState().term(),
                CopyNotice.batch(context, index, contents.lastProposedNanos, wallMillis),
                context);
        Awaited written = new Awaited();
        setup.disk()
                .store()
                .write(
                        List.of(RecordLog.put(elected.toRecord()), RecordLog.put(group, RecordOp.Put.of(notice))),
                        written);
        written.await("noting the copy");
        contents.add(notice);
        Logs.of(LogOpener.class)
                .info(
                        "group {}: this directory is a copy, so fences, ids and numbers of messages continue above a"
                                + " new floor",
                        Integer.toUnsignedString(group));
    }

    /** A copy may be accepted as the original later: the watermark must then still show whether its log is short. */
    private boolean mustReturn(Recovery recovery, Watermark watermark, LogTail end) {
        LogTail known = watermark.tail();
        return recovery instanceof Recovery.ShortLog
                || (recovery instanceof Recovery.StateLoss
                        && slots.onlyCopied()
                        && !end.atLeast(known.term(), known.index()));
    }

    /** Prepares a disk that was never used; an interrupted formatting may be repeated. */
    void format() throws StorageException {
        if (slots.starts().boot() > 0 || storedHardState(setup).bootCounter() > 0) {
            throw new StorageException(
                    ErrorCode.STORAGE_FAILED,
                    "group " + Integer.toUnsignedString(group) + " is already in use here, but IDENTITY says that this"
                            + " node never ran: an old copy has replaced it. Nothing was changed. Run `concordat"
                            + " discard identity DIR`, and the node starts with its log");
        }
        // A log of data format 1 has got its first entry already, with the keys of clients.
        Membership stored = LogContents.genesis(setup.disk(), group, setup.limits());
        boolean begun = stored != null && !stored.clientKeys().isEmpty();
        LogTail tail = begun
                ? LogContents.walk(setup, 0, entry -> {}, setup.disk().store()::scan).tail
                : LogContents.ofGenesis(setup).tail;
        slots.start(OwnIncarnations.NONE, HardState.INITIAL, tail, null, false);
        slots.closed();
        persist(!begun, null, new StoredHardState(owner, HardState.INITIAL, 0));
    }

    /** The first one of all if none was written. */
    static StoredHardState storedHardState(LogSetup setup) throws StorageException {
        Owner owner = setup.owner();
        int group = owner.group();
        StoredRecord record = LogContents.get(setup.disk().store(), group, RecordKind.HARD_STATE, 0);
        if (record == null) {
            return new StoredHardState(owner, HardState.INITIAL, 0);
        }
        try {
            StoredHardState stored = StoredHardState.of(record);
            owner.mustOwn(stored.owner(), "the log");
            return stored;
        } catch (MalformedException e) {
            throw LogContents.damaged(group, RecordKind.HARD_STATE, 0, e);
        }
    }

    /** Log first, watermark second: the watermark never shows more than the log holds. */
    private void persist(boolean withGenesis, @Nullable LogStart restart, StoredHardState stored)
            throws StorageException {
        List<KeyValueStore.Change> changes = new ArrayList<>();
        if (withGenesis) {
            RecordOp.Put put = RecordOp.Put.of(LogChain.genesis(setup.context(), setup.genesis()));
            changes.add(RecordLog.put(group, put));
        }
        if (restart != null) {
            changes.add(RecordLog.put(group, restart.toRecord()));
            changes.add(new KeyValueStore.Change.DeleteRange(
                    RecordFormat.key(group, RecordKind.BATCH, 0), RecordFormat.endOf(group, RecordKind.BATCH)));
        }
        changes.add(RecordLog.put(stored.toRecord()));
        Awaited written = new Awaited();
        setup.disk().store().write(changes, written);
        written.await("writing the boot counter");
        slots.writeSynced();
    }

    /** Compares a log with its watermark. Pure. */
    static final class RecoveryDecision {
        private RecoveryDecision() {}

        /** Shown by {@code status} and in the log, so it says what to do when all replicas of a group were moved. */
        private static final String COPIED =
                "this directory is a copy that was made while the node ran, or a group reports other-log. If no newer"
                        + " copy exists, stop the node and run `concordat node DIR/node-I --accept-moved`, or for"
                        + " other-log `concordat discard other-log DIR/node-I`";

        /**
         * @param copied whether the disk is a copy that was made while the replica ran
         * @param seen the log's entry at the watermark's index, if it holds one
         */
        static Recovery judge(@Nullable Watermark watermark, boolean copied, LogTail tail, @Nullable LogTail seen)
                throws StorageException {
            if (watermark == null) {
                return new Recovery.StateLoss("no intact watermark slot");
            }
            LogTail known = watermark.tail();
            if (seen != null && seen.term() == known.term() && !seen.hash().equals(known.hash())) {
                throw StorageException.failed(
                        "entry " + known.index() + " of term " + known.term() + " has hash " + seen.hash()
                                + " in the log and " + known.hash() + " in the watermark",
                        null);
            }
            if (watermark.stateLost()) {
                return new Recovery.StateLoss(watermark.copied() ? COPIED : LogAudit.UNFINISHED_RECOVERY);
            }
            if (copied) {
                return new Recovery.StateLoss(COPIED);
            }
            // A later term at the end is a legal truncation: the entries of a new leader replaced those of the
            // watermark.
            return tail.atLeast(known.term(), known.index())
                    ? new Recovery.Intact()
                    : new Recovery.ShortLog(known.term(), known.index());
        }

        /** The later of the two: a crash between the two syncs, or a faulty disk, may have lost either. */
        static HardState later(HardState inLog, HardState inSlot) throws StorageException {
            if (inLog.term() != inSlot.term()) {
                return inLog.term() > inSlot.term() ? inLog : inSlot;
            }
            if (inLog.vote() != 0 && inSlot.vote() != 0 && inLog.vote() != inSlot.vote()) {
                throw StorageException.failed(
                        "in term " + inLog.term() + " the log votes for node " + inLog.vote()
                                + " and the watermark for " + inSlot.vote(),
                        null);
            }
            return inLog.vote() != 0 ? inLog : inSlot;
        }
    }
}
