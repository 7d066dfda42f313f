package fixedleader;

import fixedleader.Messages.Ack;
import fixedleader.Messages.Append;
import fixedleader.Messages.Commit;
import io.concordat.batch.Batch;
import io.concordat.batch.LogEntry;
import io.concordat.config.Membership.Member;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.ClusterTime;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogWrite.HardState;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.protocol.Message;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.ProtocolStart;
import io.concordat.protocol.StepOutput;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The first member always leads, and commits an entry when all members have synced it. So the group survives any
 * crashes, but waits while a member is down.
 *
 * <p>The leader sends only entries that it has synced, so no log ever has to be cut back. It appends an entry only when
 * the one before is committed, so a follower lacks at most the last one.
 */
final class FixedLeader implements Protocol {
    private static final long REPEAT_NANOS = 200_000_000;
    private static final int READ_BYTES = 1 << 20;

    // Tokens that tell the answers to the two kinds of read apart.
    private static final long TO_SEND = 1;
    private static final long TO_APPLY = 2;

    private final ProtocolStart start;
    private final int leader;
    private final List<Integer> others;
    private final StepOutput out;
    private final ClusterTime time;
    /** At the leader: how far each member has synced its log. */
    private final SortedMap<Integer, Long> synced = new TreeMap<>();

    private LogTail tail;
    private long term;
    /** The number of the write that holds the last entry, until it is reported as done; else 0. */
    private long tailWrite;

    private long committed;
    private long applied;
    private boolean started;
    private boolean termSynced;
    private boolean reading;
    private long sentAt;

    FixedLeader(ProtocolStart start) {
        List<Integer> members = start.members().members().stream().map(Member::node).toList();
        this.start = start;
        this.leader = members.get(0);
        this.others = members.stream().filter(node -> node != start.self()).toList();
        this.out = new StepOutput(others, start.nextIoSeq());
        this.time = new ClusterTime(start.lastProposedNanos(), 0);
        this.tail = start.tail();
        this.term = start.hardState().term();
        this.committed = Math.max(start.firstIndex(), tail.index() - 1);
        this.applied = start.executed();
        members.forEach(node -> synced.put(node, committed));
    }

    @Override
    public void step(long now, Event event, Effects effects) {
        if (stateLost() || event instanceof Event.RollbackSuspected || event instanceof Event.WriteFailed) {
            effects.add(new Effect.Fatal("the log may be incomplete, and fixed-leader cannot recover it"));
            return;
        }
        if (!started) {
            begin(now);
        }
        if (event instanceof Event.WriteDone done && done.ioSeq() >= tailWrite) {
            tailWrite = 0;
        }
        if (event instanceof Event.LogRead read && read.token() == TO_APPLY) {
            out.add(new Effect.Apply(read.entries()));
            applied += read.entries().size();
            reading = false;
        } else if (role().leads()) {
            lead(now, event);
        } else if (event instanceof Event.Received received) {
            follow(received.message());
        } else {
            refuse(event);
        }
        // An acknowledgement leaves straight from the sync, so the leader's answer may arrive before WriteDone.
        if (!reading && applied < committed && tailWrite == 0) {
            reading = true;
            out.add(new Effect.ReadLog(TO_APPLY, applied + 1, committed, READ_BYTES));
        }
        out.flush(tail, effects);
    }

    private void begin(long now) {
        started = true;
        sentAt = now;
        time.begin(now);
        if (role().leads()) {
            // A crash may have lost an entry, and no two entries may have the same term and index.
            enter(term + 1);
        }
        out.announce(role(), term, leader);
    }

    private void enter(long next) {
        if (next > term) {
            term = next;
            out.write(new HardState(term, leader));
            out.announce(role(), term, leader);
        }
    }

    private void lead(long now, Event event) {
        if (event instanceof Event.Proposed proposal && proposable()) {
            append(term, Batch.of(tail.index() + 1, time.at(now), proposal.wallMillis(), proposal.bundles()));
            out.add(new Effect.Accepted(proposal.proposalId(), tail.index(), term));
        } else if (event instanceof Event.WriteDone) {
            termSynced = true;
            hasSynced(leader, tail.index());
            replicate(now);
        } else if (event instanceof Event.Tick && now - sentAt >= REPEAT_NANOS) {
            // Any message may be lost.
            out.send(new Commit(term, committed));
            replicate(now);
        } else if (event instanceof Event.LogRead read) {
            read.entries().forEach(this::send);
        } else if (event instanceof Event.Received received && received.message() instanceof Ack ack) {
            hasSynced(received.sender(), ack.index());
        } else if (event instanceof Event.ReadRequested read) {
            // A client may have had the result of the last entry before this process started.
            out.add(new Effect.ServeRead(read.readId(), Math.max(committed, start.tail().index())));
        } else {
            refuse(event);
        }
    }

    private void replicate(long now) {
        sentAt = now;
        if (synced.get(leader) > committed) {
            out.add(new Effect.ReadLog(TO_SEND, tail.index(), tail.index(), READ_BYTES));
        }
    }

    private void send(LogEntry entry) {
        Batch batch = entry.batch();
        Append append = new Append(entry.term(), batch.index(), batch.digest(start.context()).bytes(), batch);
        others.stream().filter(node -> synced.get(node) < batch.index()).forEach(node -> out.send(node, append));
    }

    private void hasSynced(int member, long index) {
        synced.merge(member, index, Math::max);
        long everywhere = Collections.min(synced.values());
        if (everywhere > committed) {
            committed = everywhere;
            out.send(new Commit(term, committed));
        }
    }

    private void follow(Message message) {
        enter(message.term());
        if (message instanceof Append append) {
            if (append.index() == tail.index() + 1) {
                append(append.term(), append.batch());
            }
            out.sendAfterSync(leader, new Ack(term, tail.index()));
        } else if (message instanceof Commit commit) {
            committed = Math.max(committed, Math.min(commit.index(), tail.index()));
        }
    }

    private void append(long ofTerm, Batch batch) {
        LogEntry entry = LogEntry.LogChain.append(tail.hash(), ofTerm, batch, start.context());
        tailWrite = out.write(RecordOp.Put.of(entry));
        tail = new LogTail(ofTerm, entry.index(), entry.hash());
    }

    /** Every request needs an answer. Other events are ignored. */
    private void refuse(Event event) {
        out.refuse(event, ErrorCode.USAGE, "fixed-leader has no snapshots, and its leader never changes");
    }

    private Role role() {
        return start.self() == leader ? Role.LEADER : Role.FOLLOWER;
    }

    private boolean stateLost() {
        return !(start.recovery() instanceof ProtocolStart.Recovery.Intact);
    }

    @Override
    public boolean proposable() {
        return termSynced && committed == tail.index();
    }

    @Override
    public long proposableTime(long now) {
        return time.at(now);
    }

    @Override
    public Status status() {
        long epoch = start.context().epoch();
        return new Status(role(), term, leader, epoch, tail.index(), tail.hash(), committed, "", stateLost());
    }
}
