package io.concordat.engine.internal.handover;

import io.concordat.batch.GroupContext;
import io.concordat.batch.LogEntry;
import io.concordat.batch.LogEntry.LogChain;
import io.concordat.bytes.Hash;
import io.concordat.change.Roster;
import io.concordat.change.internal.EpochHistory;
import io.concordat.crypto.Verifier;
import io.concordat.engine.internal.log.EpochRecords;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.AdminRequest;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogStart;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordKey;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.Message;
import io.concordat.protocol.ProofRules;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.Protocol.Role;
import io.concordat.protocol.ProtocolStart;
import io.concordat.protocol.SnapshotMark;
import io.concordat.protocol.SnapshotMark.SnapshotId;
import io.concordat.protocol.StepOutput;
import io.concordat.protocol.internal.SnapshotRequests;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What a node runs in place of a protocol in an epoch in which it does not vote. It copies executed entries from the
 * voters, or a snapshot if they are gone, and promises nothing. Under PBFT each entry needs its commit certificate.
 * It answers reads with the help of {@link LearnerReads}. A node that was removed copies nothing. Pure, like a
 * protocol.
 */
public final class Learner implements Protocol {

    private static final long BETWEEN_OFFERS_NANOS = 200_000_000;
    private static final long NO_INDEX = -1;

    private final Roster roster;
    private final boolean member;
    private final GroupContext context;
    private final ProofRules proofs;
    private final ProofRules.ProofContext proofContext;
    private final StepOutput out;
    private final LearnerSources sources;
    private final EntriesAhead ahead;
    private final LearnerReads reads;
    private final SnapshotOffers offers;
    private final SnapshotRequests snapshotRequests;
    private final int readBytes;
    private final Set<Integer> faulty = new TreeSet<>();
    private LogTail tail;
    private long boundary;
    private @Nullable LogTail marked;
    private long written;
    private long done;
    private long durable;
    private long handed;
    private long applied;
    private long readToken;
    private boolean reading;
    private @Nullable SnapshotId installing;
    private @Nullable Long offersAskedAt;
    private boolean diskFull;
    private Set<Integer> inTransit = Set.of();
    private long term;
    private long executedByVoters;
    private LearnerSources.Report group = LearnerSources.Report.NONE;

    /** {@code history} ends with the epoch of {@code start}; {@code proofs} are those of its protocol. */
    public Learner(ProtocolStart start, EpochHistory history, ProofRules proofs, Verifier verifier) {
        this.roster = history.roster();
        this.member = roster.member(start.self()).isPresent();
        this.context = start.context();
        this.proofs = proofs;
        this.proofContext = new ProofRules.ProofContext(context, start.members(), verifier, start.limits());
        this.out = new StepOutput(List.of(), start.nextIoSeq());
        this.sources = new LearnerSources(roster);
        this.ahead = new EntriesAhead(roster.oneCorrect());
        this.reads = new LearnerReads(roster, () -> start.random().nextLong(), out);
        this.offers = new SnapshotOffers(history);
        this.snapshotRequests = new SnapshotRequests(out::add);
        this.readBytes = start.limits().batchBytes();
        this.tail = start.tail();
        this.boundary = start.boundary().index();
        this.marked = start.snapshot() == null ? null : start.snapshot().id().position();
        this.durable = tail.index();
        this.handed = start.executed();
        this.applied = handed;
        resizeCache(start.limits().entryCacheBytes());
    }

    @Override
    public void step(long now, Event event, Effects effects) {
        if (event instanceof Event.Received received
                && roster.voter(received.sender()).isPresent()) {
            received(received.sender(), received.message(), now);
        } else if (event instanceof Event.WriteDone write) {
            done = write.ioSeq();
            durable = done >= written ? tail.index() : durable;
        } else if (event instanceof Event.LogRead read && read.token() == readToken) {
            execute(read.entries());
        } else if (event instanceof Event.Applied executed) {
            applied = Math.max(applied, executed.index());
        } else if (event instanceof Event.SnapshotReady ready) {
            snapshotReady(ready.mark());
            snapshotRequests.ready(ready.mark().index());
        } else if (event instanceof Event.SnapshotRefused refused) {
            snapshotRequests.refused(refused.reason());
        } else if (event instanceof Event.AdminRequested asked
                && asked.request() instanceof AdminRequest.TakeSnapshot) {
            if (snapshotRequests.asked(asked.requestId(), applied)) {
                out.add(new Effect.TakeSnapshot());
            }
        } else if (event instanceof Event.SnapshotFailed || event instanceof Event.SnapshotInstalled) {
            installing = null;
            offers.clear();
        } else if (event instanceof Event.PeerConnected peer) {
            sources.connected(peer.node(), true);
        } else if (event instanceof Event.PeerUnreachable peer) {
            sources.connected(peer.node(), false);
        } else if (event instanceof Event.DiskSpace space) {
            diskFull = space.full();
        } else if (event instanceof Event.ReadRequested read && member) {
            reads.requested(read.readId(), now);
        } else {
            out.refuse(event, ErrorCode.USAGE, "this node is not a voter");
        }
        proceed(now);
        out.announce(Role.LEARNER, term, group.leader());
        out.flush(tail, effects);
    }

    @Override
    public void inTransit(Set<Integer> voters) {
        inTransit = voters;
    }

    /** A learner caches no entries, so its early answers use that part of the heap. */
    @Override
    public void resizeCache(int bytes) {
        ahead.limit(bytes / 2);
    }

    private void proceed(long now) {
        sources.await(inTransit, now);
        group = sources.trusted(now);
        executedByVoters = Math.max(executedByVoters, group.executed());
        term = Math.max(term, group.term());
        if (!reading && applied == handed && handed < durable) {
            reading = true;
            out.add(new Effect.ReadLog(++readToken, handed + 1, durable, readBytes));
        }
        if (mayAppend()) {
            appendEarly();
        }
        if (reads.settle(tail.index(), now)) {
            // A follower of Raft learns only later that an entry is committed.
            sources.hurry(roster.byzantine() ? 0 : group.leader(), now);
        }
        if (member && !diskFull && done >= written) {
            fetch(now);
        }
    }

    /** While a snapshot replaces the log, its end must not move. */
    private boolean mayAppend() {
        return installing == null && !diskFull && done >= written;
    }

    private void appendEarly() {
        for (EntriesAhead.Early next = ahead.take(tail.index()); next != null; next = ahead.take(tail.index())) {
            append(next.voter(), next.entries());
        }
    }

    private void fetch(long now) {
        if (!sources.due(now) && !sources.mayOverlap(now)) {
            return;
        }
        List<EntriesAhead.Range> awaited = sources.awaited();
        EntriesAhead.Range gap = ahead.firstGap(tail.index(), awaited);
        // The next entries need no room and may come from any voter, or all could be waiting for them.
        boolean next = gap.after() == tail.index();
        boolean fits = next || ahead.hasRoom((long) awaited.size() * readBytes);
        if (sources.due(now) || (fits && gap.after() < executedByVoters)) {
            int source = sources.ask(gap, next ? voter -> 0 : ahead::keptOf, now);
            if (source != 0) {
                out.send(source, new EpochMessage.FetchEntries(gap.after()));
            }
        }
    }

    private void execute(List<LogEntry> entries) {
        reading = false;
        if (!entries.isEmpty()) {
            handed = entries.get(entries.size() - 1).index();
            out.add(new Effect.Apply(entries));
        }
    }

    private void received(int sender, Message message, long now) {
        if (message instanceof EpochMessage.Entries answer) {
            List<EpochMessage.ProvedEntry> entries = answer.entries();
            long after = entries.isEmpty() ? NO_INDEX : entries.get(0).entry().index() - 1;
            boolean unwanted = entries.isEmpty() || installing != null || diskFull || faulty.contains(sender);
            long gained = unwanted ? 0 : accept(sender, after, answer);
            if (answer.index() < tail.index()) {
                sources.lags(sender, now);
            }
            sources.answered(sender, after, gained, answer.index() > tail.index(), now);
            sources.compared(sender, entries.isEmpty() && answer.index() == tail.index());
            sources.reported(sender, new LearnerSources.Report(answer.term(), answer.leader(), answer.index(), now));
        } else if (message instanceof EpochMessage.Offers offered) {
            sources.answered(sender, NO_INDEX, 0, false, now);
            sources.compared(sender, false);
            offers.put(sender, offered.snapshots());
            install(now);
        } else if (message instanceof EpochMessage.ReadIndex named) {
            reads.answered(sender, named);
        }
    }

    /** Returns how many entries were appended, or kept until their turn. */
    private long accept(int sender, long after, EpochMessage.Entries answer) {
        List<EpochMessage.ProvedEntry> entries = answer.entries();
        long last = after + entries.size();
        long before = tail.index();
        if (last < answer.index()) {
            ahead.measured(sender, entries.size());
        }
        if (mayAppend() && after <= before) {
            append(sender, entries);
            return tail.index() - before;
        }
        boolean wanted = last > before && sources.awaits(sender, after);
        return wanted && ahead.keep(new EntriesAhead.Early(sender, after, entries)) ? entries.size() : 0;
    }

    private void append(int sender, List<EpochMessage.ProvedEntry> entries) {
        List<EpochMessage.ProvedEntry> valid = new ArrayList<>();
        LogTail end = tail;
        for (EpochMessage.ProvedEntry each : entries) {
            LogEntry entry = each.entry();
            if (entry.index() == end.index() + 1) {
                String wrong = violation(end, each);
                if (wrong != null) {
                    faulty.add(sender);
                    out.add(new Effect.ReportByzantine(sender, "sends a false entry " + entry.index() + ": " + wrong));
                    return;
                }
                valid.add(each);
                end = new LogTail(entry.term(), entry.index(), entry.hash());
            }
        }
        tail = end;
        for (EpochMessage.ProvedEntry each : valid) {
            LogEntry entry = each.entry();
            if (proofs.certifies()) {
                RecordKey key = new RecordKey(RecordKind.CERTIFICATE, entry.index());
                out.write(new RecordOp.Put(key, 0, entry.batch().digest(context), each.certificate()));
            }
            written = out.write(RecordOp.Put.of(entry));
        }
    }

    private @Nullable String violation(LogTail previous, EpochMessage.ProvedEntry next) {
        LogEntry entry = next.entry();
        Hash digest = entry.batch().digest(context);
        // A certificate covers the batch, not the term in its link.
        boolean termFits = proofs.certifies() ? entry.term() == 0 : entry.term() >= previous.term();
        if (!termFits || !LogChain.link(previous.hash(), entry.term(), digest).equals(entry.hash())) {
            return "it does not continue the chain";
        }
        return proofs.certifies() ? proofs.validate(proofContext, entry.index(), digest, next.certificate()) : null;
    }

    private void install(long now) {
        if (installing != null) {
            return;
        }
        SnapshotOffers.Choice choice = offers.best(id -> id.index() > tail.index());
        if (choice != null) {
            installing = choice.id();
            out.add(new Effect.InstallSnapshot(choice.id(), choice.sourcesAmong(sources.voters())));
        } else if (offersAskedAt == null || now - offersAskedAt > BETWEEN_OFFERS_NANOS) {
            offersAskedAt = now;
            sources.voters().forEach(voter -> out.send(voter, new EpochMessage.AskOffers()));
        }
    }

    private void snapshotReady(SnapshotMark mark) {
        LogTail position = mark.id().position();
        if (mark.id().equals(installing) && mark.index() > tail.index()) {
            for (RecordOp op : EpochRecords.beginAfter(mark, context.epoch())) {
                written = out.write(op);
            }
            out.tailMoves();
            out.add(new Effect.SwapState(mark, written));
            tail = position;
            boundary = handed = durable = position.index();
            reading = false;
            readToken++;
        } else if (mark.index() <= handed && (marked == null || mark.index() > marked.index())) {
            // The entries after the snapshot before this one stay, in case this one gets damaged.
            LogTail begin = marked == null ? position : marked;
            EpochRecords.deleteUpTo(begin.index()).forEach(out::write);
            out.write(new LogStart(begin, mark.membership(), context.epoch(), mark).toRecord());
            boundary = begin.index();
        } else {
            return;
        }
        marked = position;
        out.add(new Effect.Compact(boundary));
    }

    @Override
    public Status status() {
        return new Status(
                Role.LEARNER,
                term,
                group.leader(),
                context.epoch(),
                tail.index(),
                tail.hash(),
                catchUpIndex(),
                "",
                false);
    }

    @Override
    public long idleNanos() {
        return reads.isEmpty() ? sources.restNanos() : 0;
    }

    @Override
    public long catchUpIndex() {
        return Math.max(tail.index(), group.executed());
    }

    @Override
    public long proposableTime(long now) {
        return 0;
    }
}
