package io.concordat.pbft;

import io.concordat.batch.LogEntry;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.MalformedException;
import io.concordat.pacing.internal.PeerAccount;
import io.concordat.pbft.Certificates.CommitCertificate;
import io.concordat.pbft.PbftMessage.Beat;
import io.concordat.pbft.PbftMessage.Decided;
import io.concordat.pbft.PbftMessage.Offer;
import io.concordat.protocol.Effect;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.runtime.internal.Invariant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Answers the replicas that {@linkplain Catchup catch up}: with decided slots and their certificates, or with a
 * snapshot if those were deleted. The log is read for one answer at a time, and the replicas take turns.
 */
final class SlotServer {
    private static final long SERVE = 2;
    private static final int SLOTS_AT_ONCE = 256;
    private static final int MAX_BYTES = 1 << 20;

    /**
     * The reserved part of the budget for answers to one member, so that groups that catch up leave some for the view
     * changes of other groups.
     */
    static final long RESERVED_BYTES = PeerAccount.ANSWERS_PER_SECOND / 4;

    private final PbftCore core;
    private final SlotExecution execution;
    private final PbftCompaction compaction;
    /** By receiver, in the order of their turns. */
    private final Map<Integer, SlotStream> streams = new LinkedHashMap<>();

    private @Nullable Read reading;

    /** The parts of one answer, while they are being read. */
    private static final class Read {
        private final int to;
        private final SlotStream stream;
        private @Nullable List<LogEntry> entries;
        private @Nullable List<RecordOp.Put> certificates;

        private Read(int to, SlotStream stream) {
            this.to = to;
            this.stream = stream;
        }
    }

    SlotServer(PbftCore core, SlotExecution execution, PbftCompaction compaction) {
        this.core = core;
        this.execution = execution;
        this.compaction = compaction;
    }

    void received(int sender, Beat beat) {
        SlotStream stream = streams.computeIfAbsent(
                sender, same -> new SlotStream(core.config, core.limits.connectionOutboundBytes()));
        if (beat.asks() && beat.index() < compaction.boundary()) {
            stream.end();
            Offer offer = compaction.offer();
            if (offer != null) {
                core.out.send(sender, offer);
            }
        } else if (beat.asks() && beat.index() < execution.durable()) {
            stream.asked(beat.index(), core.now());
            serveNext();
        } else {
            stream.nothingOwed();
        }
    }

    /** The answers on the last connection are lost. */
    void connected(int member) {
        streams.remove(member);
    }

    /** Whether a replica waits for an answer that a later tick may send. */
    boolean awaited() {
        return streams.values().stream().anyMatch(stream -> stream.open(core.now()));
    }

    /** Begins to read the next answer that is due. */
    void serveNext() {
        if (reading != null) {
            return;
        }
        for (Map.Entry<Integer, SlotStream> each : streams.entrySet()) {
            SlotStream stream = each.getValue();
            if (stream.due(core.now())
                    && stream.next() > compaction.boundary()
                    && stream.next() <= execution.durable()
                    && core.accounts.answerBytesLeft(each.getKey(), core.now()) > RESERVED_BYTES) {
                read(each.getKey(), stream);
                return;
            }
        }
    }

    private void read(int to, SlotStream stream) {
        // In advance, or all groups could begin to read before the first one is charged.
        core.accounts.correctAnswer(to, 0, MAX_BYTES);
        streams.remove(to);
        streams.put(to, stream);
        reading = new Read(to, stream);
        long from = stream.next();
        long end = Math.min(execution.durable(), from + SLOTS_AT_ONCE - 1);
        core.out.add(new Effect.ReadLog(SERVE, from, end, MAX_BYTES));
        core.out.add(new Effect.ReadRecords(SERVE, RecordKind.CERTIFICATE, from, end, MAX_BYTES));
    }

    void logRead(List<LogEntry> entries) {
        Read under = reading;
        if (under != null) {
            under.entries = entries;
            answer(under);
        }
    }

    void recordsRead(List<RecordOp.Put> records) {
        Read under = reading;
        if (under != null) {
            under.certificates = records;
            answer(under);
        }
    }

    private void answer(Read under) {
        List<LogEntry> entries = under.entries;
        List<RecordOp.Put> certificates = under.certificates;
        if (entries == null || certificates == null) {
            return;
        }
        reading = null;
        core.accounts.correctAnswer(under.to, MAX_BYTES, bytesOf(entries, certificates));
        int both = 0;
        while (both < Math.min(entries.size(), certificates.size())
                && entries.get(both).index() == certificates.get(both).key().index()) {
            both++;
        }
        if (both == 0) {
            under.stream.end(); // the log was cut meanwhile
        } else {
            send(under, entries.subList(0, both), certificates.subList(0, both));
        }
        serveNext();
    }

    private void send(Read read, List<LogEntry> entries, List<RecordOp.Put> certificates) {
        long last = entries.get(entries.size() - 1).index();
        boolean more = read.stream.sent(last, bytesOf(entries, certificates), execution.durable(), core.now());
        for (int i = 0; i < entries.size(); i++) {
            LogEntry entry = entries.get(i);
            CommitCertificate certificate = certificate(certificates.get(i));
            core.out.send(read.to, new Decided(certificate, entry.batch(), more && entry.index() == last));
        }
    }

    private static long bytesOf(List<LogEntry> entries, List<RecordOp.Put> certificates) {
        return entries.stream().mapToLong(LogEntry::size).sum()
                + certificates.stream()
                        .mapToLong(each -> each.payload().length())
                        .sum();
    }

    private static CommitCertificate certificate(RecordOp.Put record) {
        try {
            return ByteReader.all(record.payload(), CommitCertificate::decode);
        } catch (MalformedException e) {
            throw new Invariant.Violation("an own certificate cannot be read back: " + e.getMessage());
        }
    }
}
