package io.concordat.raft;

import io.concordat.batch.LogEntry;
import io.concordat.error.ErrorCode;
import io.concordat.protocol.AdminRequest;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.LogWrite.LogTail;
import io.concordat.protocol.Message.Relevance;
import io.concordat.protocol.Protocol;
import io.concordat.protocol.Protocol.Effects;
import io.concordat.protocol.ProtocolStart;
import io.concordat.protocol.SnapshotMark;
import io.concordat.protocol.StepOutput;
import io.concordat.protocol.internal.SnapshotRequests;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/**
 * Raft with pre-vote, check-quorum and ReadIndex (thesis §9.6, §6.2, §6.4). Each step takes one event, lets the current
 * role act, and returns one write and the other effects. Confined to its replica's loop.
 */
final class RaftProtocol implements Protocol {
    private final StepOutput out;
    private final RaftCore core;
    private final Roles roles;
    private final PeerMessages fromPeers;
    private final SnapshotRequests snapshotRequests;
    private final TreeMap<Integer, Long> incarnations = new TreeMap<>();
    private final long pauseNanos;
    private final OwnClock clock;
    private final Event.Visitor writable = new WhileWritable();
    private final LateAcknowledgements lateAcknowledgements = new LateAcknowledgements();
    private long lastTick = Long.MIN_VALUE;
    private boolean failed;

    public RaftProtocol(ProtocolStart start) {
        this.out = new StepOutput(List.of(), start.nextIoSeq());
        this.core = new RaftCore(start, out);
        this.roles = new Roles(core);
        this.fromPeers = new PeerMessages(core, roles);
        this.snapshotRequests = new SnapshotRequests(out::add);
        this.pauseNanos = core.config.electionNanos() / 2;
        this.clock = new OwnClock(core.config);
    }

    @Override
    public void step(long now, Event event, Effects effects) {
        core.now(now);
        if (failed) {
            refuse(event);
        } else {
            noteTime(now, event);
            event.accept(writable);
            roles.settle();
            if (event instanceof Event.Tick && core.snapshots.mayTrim()) {
                core.snapshots.trim(roles.current().neededAfter());
            }
            core.finishStep();
            lateAcknowledgements.committed(core.log.commit());
        }
        out.announce(roles.current().role(), core.term(), core.leader.node());
        long seq = out.flush(core.log.tail(), effects);
        if (seq != 0) {
            core.log.issued(seq, now);
        }
    }

    /** Late ticks postpone timers, and a long pause ends leases. Must run before any event that waited meanwhile. */
    private void noteTime(long now, Event event) {
        long lost = clock.lost(now);
        if (lost > 0) {
            core.log.writes.postpone(lost);
            core.leader.postpone(lost);
            roles.current().postpone(lost);
        }
        if (lastTick != Long.MIN_VALUE && now - lastTick > pauseNanos) {
            roles.current().paused(now - lastTick);
            lastTick = now;
        }
        if (event instanceof Event.Tick) {
            lastTick = now;
            clock.ticked(now, idleNanos() == 0);
        }
    }

    /** Answers requests that this replica cannot serve. */
    private void refuse(Event event) {
        boolean transfer =
                event instanceof Event.AdminRequested e && e.request() instanceof AdminRequest.TransferLeadership;
        out.refuse(
                event,
                transfer ? ErrorCode.NOT_LEADER : ErrorCode.USAGE,
                transfer ? "" : "not supported by this version of the Raft protocol");
    }

    /** The write may or may not have happened: this incarnation makes no promise and uses no index any more. */
    private void fail(String reason) {
        failed = true;
        core.leader.clear();
        roles.change(Transition.FOLLOW);
        out.add(new Effect.Fatal(reason));
    }

    @Override
    public Protocol.Status status() {
        return new Protocol.Status(
                roles.current().role(),
                core.term(),
                core.leader.node(),
                core.members().epoch(),
                core.log.lastIndex(),
                core.log.tail().hash(),
                core.log.commit(),
                core.recovery.describe(),
                core.recovery.stateLost());
    }

    @Override
    public int servingLeader() {
        boolean serves = roles.current() instanceof Leader leader ? leader.commits() : core.followsLeader();
        return serves ? core.leader.node() : 0;
    }

    @Override
    public long leadsFrom() {
        return roles.current() instanceof Leader leader ? leader.firstOwn() : 0;
    }

    @Override
    public boolean hasProposed(LogEntry entry) {
        return roles.current() instanceof Leader && entry.term() == core.term();
    }

    @Override
    public long catchUpIndex() {
        return core.catchUpIndex();
    }

    @Override
    public void avoidLeading(boolean avoids) {
        core.avoidLeading(avoids);
    }

    @Override
    public List<Integer> fitSuccessors() {
        return roles.current() instanceof Leader leader ? leader.fitSuccessors() : List.of();
    }

    @Override
    public void suspended(long nanos) {
        if (roles.current() instanceof Leader leader) {
            leader.suspended(nanos);
        }
    }

    @Override
    public void announceCommit() {
        if (roles.current() instanceof Leader leader) {
            leader.announceCommit();
        }
    }

    @Override
    public void resizeCache(int bytes) {
        core.log.cache.resize(RaftConfig.forEntries(bytes), core.log.writes.durable());
    }

    @Override
    public void trimLog(LogTail earlier) {
        core.snapshots.trimSoon(earlier);
    }

    @Override
    public void keepLogAfter(long index) {
        core.snapshots.keepLogAfter(index);
    }

    @Override
    public long idleNanos() {
        RoleState role = roles.current();
        return !failed && role.idle() && !role.electing() ? core.config.idleNanos() : 0;
    }

    @Override
    public void readsLate(long nanos) {
        clock.readsLate(nanos);
    }

    @Override
    public void inTransit(Set<Integer> voters) {
        core.inTransit = voters;
    }

    /** Each tick then sends a heartbeat, and no gap counts as a pause. */
    @Override
    public long longestTickNanos() {
        return core.config.idleNanos();
    }

    /** A lease lasts only while heartbeats of its own group are answered. */
    @Override
    public List<Long> quiescentState() {
        RaftLog log = core.log;
        boolean quiescent = core.config.leaseNanos() == 0
                && !core.isFull()
                && log.commit() == log.lastIndex()
                && core.applying.submitted() == log.lastIndex()
                && roles.current().quiescent();
        return quiescent ? List.of(core.term(), (long) core.leader.node(), log.lastIndex()) : List.of();
    }

    @Override
    public void heardFrom(int node, long nanos) {
        roles.current().heardFrom(node, nanos);
    }

    @Override
    public void sleptUntil(long nanos) {
        lastTick = Math.max(lastTick, nanos);
        clock.ticked(nanos, false);
        roles.current().sleptUntil(nanos);
    }

    @Override
    public Relevance relevance() {
        return lateAcknowledgements;
    }

    @Override
    public long proposableTime(long now) {
        return roles.current() instanceof Leader leader ? leader.proposableTime(now) : core.log.lastProposedNanos();
    }

    /** What events mean until a write fails. */
    private final class WhileWritable implements Event.Visitor {
        @Override
        public void on(Event.Tick event) {
            core.recovery.tick(core.now());
            roles.change(roles.current().tick());
            core.log.cache.release(
                    Math.min(core.applying.submitted(), roles.current().neededAfter()));
        }

        @Override
        public void on(Event.Received event) {
            if (event.message() instanceof RaftMessage message) {
                fromPeers.received(event.sender(), message);
            } else if (event.message() instanceof HealthReport report) {
                fromPeers.received(event.sender(), report);
            }
        }

        @Override
        public void on(Event.WriteDone event) {
            core.writeDone(event.ioSeq());
            roles.change(roles.current().synced());
        }

        @Override
        public void on(Event.WriteFailed event) {
            fail("write " + event.ioSeq() + " failed: " + event.reason());
        }

        @Override
        public void on(Event.Applied event) {
            core.applying.applied(event.index());
        }

        @Override
        public void on(Event.LogRead event) {
            if (!core.applying.read(event.token(), event.entries())) {
                roles.current().logRead(event);
            }
        }

        @Override
        public void on(Event.PeerConnected event) {
            Long before = incarnations.put(event.node(), event.incarnation());
            roles.transfer.connected(event.node());
            roles.current().connected(event.node(), before != null && before != event.incarnation());
        }

        @Override
        public void on(Event.PeerUnreachable event) {
            if (event.reset()) {
                core.leader.reset(event.node());
            }
            roles.transfer.unreachable(event.node());
            roles.current().unreachable(event.node(), event.reset());
        }

        @Override
        public void on(Event.RollbackSuspected event) {
            core.recovery.begin(event.reason());
            roles.change(Transition.FOLLOW);
        }

        @Override
        public void on(Event.DiskSpace event) {
            core.diskSpace(event.full());
        }

        @Override
        public void on(Event.Proposed event) {
            if (roles.current() instanceof Leader leader) {
                leader.proposed(event);
            } else {
                refuse(event);
            }
        }

        @Override
        public void on(Event.ReadRequested event) {
            if (roles.current() instanceof Leader leader) {
                leader.readRequested(event.readId());
            } else if (roles.current() instanceof Follower follower) {
                follower.readRequested(event.readId());
            } else {
                refuse(event);
            }
        }

        @Override
        public void on(Event.AdminRequested event) {
            if (event.request() instanceof AdminRequest.TakeSnapshot) {
                if (snapshotRequests.asked(event.requestId(), core.applying.submitted())) {
                    out.add(new Effect.TakeSnapshot());
                }
            } else if (event.request() instanceof AdminRequest.TransferLeadership transfer
                    && roles.current() instanceof Leader leader) {
                leader.transferRequested(event.requestId(), transfer.node());
            } else {
                refuse(event);
            }
        }

        @Override
        public void on(Event.SnapshotReady event) {
            SnapshotMark mark = event.mark();
            if (mark.index() <= core.applying.submitted()) {
                core.snapshots.taken(mark, roles.current().neededAfter());
            } else if (roles.current() instanceof Follower follower) {
                follower.fetched(mark);
            } else {
                core.snapshots.abandon(mark); // this replica may lead with its present log
            }
            snapshotRequests.ready(mark.index());
        }

        @Override
        public void on(Event.SnapshotInstalled event) {
            if (core.snapshots.swapped(event.id()) && roles.current() instanceof Follower follower) {
                follower.installed(event.id().position());
            }
        }

        @Override
        public void on(Event.SnapshotFailed event) {
            if (core.snapshots.failed(event.id()) && roles.current() instanceof Follower follower) {
                follower.declineSnapshot(event.id().position());
            }
        }

        @Override
        public void on(Event.SnapshotRefused event) {
            snapshotRequests.refused(event.reason());
        }

        // Only protocols whose members all take requests, or compare their states, receive the rest.

        @Override
        public void on(Event.BundlePending event) {}

        @Override
        public void on(Event.Due event) {}

        @Override
        public void on(Event.RootRead event) {}

        @Override
        public void on(Event.RecordsRead event) {}
    }
}
