package io.concordat.pbft;

import io.concordat.batch.Batch;
import io.concordat.batch.LogEntry;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.Hash;
import io.concordat.bytes.MalformedException;
import io.concordat.pbft.Certificates.CheckpointCertificate;
import io.concordat.pbft.Certificates.CommitCertificate;
import io.concordat.pbft.Certificates.Statement;
import io.concordat.pbft.PbftMessage.Beat;
import io.concordat.pbft.PbftMessage.Checkpoint;
import io.concordat.pbft.PbftMessage.Decided;
import io.concordat.pbft.PbftMessage.Fetch;
import io.concordat.pbft.PbftMessage.NewView;
import io.concordat.pbft.PbftMessage.Offer;
import io.concordat.pbft.PbftMessage.PrePrepare;
import io.concordat.pbft.PbftMessage.Stable;
import io.concordat.pbft.PbftMessage.ViewChange;
import io.concordat.pbft.PbftMessage.Vote;
import io.concordat.pbft.SlotWindow.Slot;
import io.concordat.protocol.Effect;
import io.concordat.protocol.LogWrite.RecordKind;
import io.concordat.protocol.LogWrite.RecordOp;
import io.concordat.runtime.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Sends lost messages again (P35). Replicas exchange their state in beats. A replica that does not progress gets the
 * votes and proposals of its open slots. One in an earlier view gets the NEW-VIEW. One that asks gets decided slots
 * with their certificates, or a snapshot if they were deleted.
 */
final class Catchup {
    private static final long SERVE = 2;
    private static final int SLOTS_AT_ONCE = 16;
    private static final int FETCHES_AT_ONCE = 4;
    private static final int IDLE_BEATS = 5;
    private static final int EMPTY_WINDOWS = 4;
    private static final int MAX_BYTES = 1 << 20;

    private final PbftCore core;
    private final SlotExecution execution;
    private final Checkpoints checkpoints;
    private final ViewChanger changer;
    private final PbftCompaction compaction;
    private final SortedMap<Integer, Peer> peers = new TreeMap<>();
    private long emptySlotsSince = Long.MIN_VALUE; // a monotonic clock may be negative
    private long beatAt = Long.MIN_VALUE;
    private long executedAtBeat;
    private int sources;
    private long askAt = Long.MIN_VALUE;
    private long askPause;
    private boolean waits;
    private @Nullable CatchupRead serving;

    /** Another replica that has sent a beat. */
    private static final class Peer {
        private Beat beat;
        private long beatAt;
        /** When it last got what it seemed to lack. */
        private long answeredAt;
        /** The slot after the last decided one that was sent to it, and when that was. */
        private long servedNext;

        private long servedAt;
        /** Empty slots that were proposed for it since {@code emptySlotsSince}. */
        private int emptySlots;
        /** When the votes for a slot are sent to it again. */
        private final SortedMap<Long, Long> repeatAt = new TreeMap<>();

        private Peer(Beat first, long longAgo) {
            beat = first;
            answeredAt = longAgo;
            servedAt = longAgo;
        }
    }

    /** The log entries that are being read for another replica. Only one replica at a time is served. */
    private static final class CatchupRead {
        private final int to;
        private final Peer peer;
        private @Nullable List<LogEntry> entries;
        private @Nullable List<RecordOp.Put> certificates;

        private CatchupRead(int to, Peer peer) {
            this.to = to;
            this.peer = peer;
        }
    }

    Catchup(
            PbftCore core,
            SlotExecution execution,
            Checkpoints checkpoints,
            ViewChanger changer,
            PbftCompaction compaction) {
        this.core = core;
        this.execution = execution;
        this.checkpoints = checkpoints;
        this.changer = changer;
        this.compaction = compaction;
    }

    /**
     * Sends a beat if one is due.
     *
     * @param waiting whether requests wait, so that beats are more frequent
     * @param needsCheckpoint whether this replica waits for the next checkpoint
     */
    void tick(boolean waiting, boolean needsCheckpoint) {
        waits = needsCheckpoint;
        long pause =
                core.config.beatNanos() * (idle(waiting) ? IDLE_BEATS : Math.min(IDLE_BEATS, core.crowding.factor()));
        if (beatAt == Long.MIN_VALUE) {
            beatAt = core.now();
        }
        if (core.now() - beatAt < pause) {
            return;
        }
        beatAt = core.now();
        followTime();
        int asked = nextSource();
        executedAtBeat = execution.executed();
        for (int node : core.quorums.members()) {
            if (node != core.self) {
                core.out.send(node, beat(node == asked));
            }
        }
        if (!execution.congested() && !core.reserve.usedUp()) {
            fetchBodies();
        }
    }

    long idleBeatNanos() {
        return IDLE_BEATS * core.config.beatNanos();
    }

    /** {@code waiting}: whether requests wait. */
    boolean idle(boolean waiting) {
        return !waiting
                && core.view.active()
                && core.slots.above(execution.executed(), 1).isEmpty();
    }

    /** Whether a replica waits for the next checkpoint. */
    boolean awaited() {
        return peers.values().stream().anyMatch(this::waits);
    }

    /** The last beat of a replica that has died stays here. */
    private boolean waits(Peer peer) {
        return peer.beat.waits() && core.now() - peer.beatAt < core.config.contactNanos();
    }

    /**
     * Whether an empty slot should be proposed, because a replica waits for the next checkpoint and clients are idle.
     * For each replica the number is limited to what one or two recoveries need: a Byzantine one must not keep all
     * disks busy.
     */
    boolean needsEmptySlot(boolean wanted) {
        if (wanted) {
            return true;
        }
        if (emptySlotsSince == Long.MIN_VALUE || core.now() - emptySlotsSince > core.config.emptySlotsNanos()) {
            emptySlotsSince = core.now();
            peers.values().forEach(peer -> peer.emptySlots = 0);
        }
        for (Peer peer : peers.values()) {
            if (waits(peer) && peer.emptySlots < EMPTY_WINDOWS * core.config.window()) {
                peer.emptySlots++;
                return true;
            }
        }
        return false;
    }

    /** The highest view that has begun at a correct replica, -1 for none. */
    long viewOfOthers() {
        long begun = highestOf(core.quorums.oneCorrect(), Beat::active, Beat::term);
        return begun == Long.MIN_VALUE ? -1 : begun;
    }

    /**
     * The highest value that {@code replicas} others reach, counting only beats that are {@code counted}; MIN_VALUE for
     * none.
     */
    private long highestOf(int replicas, Predicate<Beat> counted, ToLongFunction<Beat> value) {
        long[] values = peers.values().stream()
                .map(peer -> peer.beat)
                .filter(counted)
                .mapToLong(value)
                .sorted()
                .toArray();
        return values.length < replicas ? Long.MIN_VALUE : values[values.length - replicas];
    }

    private Beat beat(boolean asks) {
        return new Beat(
                core.view.number(),
                execution.executed(),
                core.slots.low(),
                core.view.active(),
                asks,
                waits,
                core.view.silent(),
                core.time.limit(core.now()));
    }

    /**
     * The last slot that all replicas in contact have executed. The log after it is kept for them, also for one that
     * was offered a snapshot: it may be fetching any of the earlier offers.
     */
    long neededAfter() {
        return peers.values().stream()
                .filter(peer -> core.now() - peer.beatAt < core.config.contactNanos())
                .mapToLong(peer -> peer.beat.index())
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /**
     * After a pause, the limit of this replica for cluster time is too low for a correct primary. It takes a limit that
     * a quorum of others reports. Only replicas count that have executed all slots that this one has voted for.
     */
    private void followTime() {
        long voted = core.slots.above(execution.executed(), core.config.window()).stream()
                .filter(slot -> slot.proposal() != null)
                .mapToLong(Slot::index)
                .reduce(execution.executed(), Math::max);
        long limit = highestOf(core.quorums.quorum(), beat -> beat.index() >= voted, Beat::time);
        core.time.follow(limit, core.now());
    }

    /** Proposals with a later time than a quorum accepts would wait there, each of them. */
    private void boundTime() {
        List<Long> limits = peers.values().stream()
                .filter(peer ->
                        !peer.beat.silent() && core.now() - peer.beatAt < 3 * IDLE_BEATS * core.config.beatNanos())
                .map(peer -> peer.beat.time() + core.now() - peer.beatAt)
                .sorted(Comparator.reverseOrder())
                .toList();
        int others = core.quorums.quorum() - 1;
        core.time.acceptable(limits.size() >= others ? limits.get(others - 1) : Long.MAX_VALUE, core.now());
    }

    /** The replica to ask for decided slots, if none was executed here since the last beat; 0 for none. */
    private int nextSource() {
        if (execution.executed() != executedAtBeat
                || core.now() < askAt
                || execution.congested()
                || core.reserve.usedUp()) {
            return 0;
        }
        List<Integer> further = new ArrayList<>();
        peers.forEach((node, peer) -> {
            if (peer.beat.index() > execution.executed()) {
                further.add(node);
            }
        });
        if (further.isEmpty()) {
            askPause = 0;
            return 0;
        }
        waitForAnswer();
        return further.get(sources++ % further.size());
    }

    /** An answer of a megabyte takes a while. Asking others meanwhile would only fill the links. */
    private void waitForAnswer() {
        askPause = Math.min(askPause + core.config.beatNanos(), core.config.requestNanos() / 2);
        askAt = core.now() + askPause;
    }

    private void fetchBodies() {
        int left = FETCHES_AT_ONCE;
        for (Slot slot : core.slots.all()) {
            if (slot.index() > execution.handed() && slot.index() <= execution.durable()) {
                continue; // the replay will find its batch in the log
            }
            CommitCertificate decided = slot.index() > execution.executed() ? slot.decided() : null;
            Statement proposal = slot.proposalOf(core.view.number());
            if (decided != null && slot.body(decided.digest()) == null && left-- > 0) {
                core.out.send(new Fetch(slot.index(), decided.digest()));
            } else if (proposal != null && !slot.has(proposal.digest()) && left-- > 0) {
                core.out.send(new Fetch(slot.index(), proposal.digest()));
            }
            for (Hash missing : slot.missing()) {
                if (left-- > 0) {
                    core.out.send(new Fetch(slot.index(), missing));
                }
            }
        }
    }

    void received(int sender, Beat beat) {
        boolean first = !peers.containsKey(sender);
        Peer peer = peers.computeIfAbsent(sender, s -> new Peer(beat, core.now() - core.config.beatNanos()));
        Beat before = peer.beat;
        peer.beat = beat;
        peer.beatAt = core.now();
        changer.reported(sender, beat.silent(), beat.active());
        if (core.view.leads()) {
            boundTime();
        }
        if (beat.asks()) {
            serve(sender, peer, beat.index() + 1);
        }
        if (first || core.view.silent() || tooSoon(peer.answeredAt) || mayBeQueued(peer)) {
            return;
        }
        peer.answeredAt = core.now();
        aboutViews(sender, beat);
        aboutCheckpoints(sender, beat, before);
        if (before.index() == beat.index()
                && before.term() == beat.term()
                && beat.active()
                && core.view.active()
                && beat.term() == core.view.number()) {
            repeat(sender, peer.repeatAt, beat.index());
        }
    }

    /** Whether a correct replica is far ahead. Then the requests that wait here may be executed already. */
    boolean behind() {
        long near = execution.executed() + core.config.open();
        return peers.values().stream().filter(p -> p.beat.index() > near).count() >= core.quorums.oneCorrect();
    }

    /** An answer can be 1,000 times as long as a beat, so frequent beats do not get more answers. */
    private boolean tooSoon(long before) {
        return core.now() - before < core.config.beatNanos() / 2;
    }

    /** On a crowded node, what a beat shows as missing usually waits in a queue. Sending it again lengthens that. */
    private boolean mayBeQueued(Peer peer) {
        int factor = core.crowding.factor();
        return factor > 1 && core.now() - peer.answeredAt < factor * core.config.forwardAfterNanos();
    }

    private void aboutViews(int sender, Beat beat) {
        long number = core.view.number();
        boolean behind = beat.term() < number || (beat.term() == number && !beat.active());
        NewView begun = changer.begun();
        ViewChange leaving = changer.leaving();
        if (behind && core.view.active() && begun != null) {
            core.out.sendAfterSync(sender, begun);
        } else if (behind && leaving != null) {
            core.out.sendAfterSync(sender, leaving);
        }
    }

    private void aboutCheckpoints(int sender, Beat beat, Beat before) {
        CheckpointCertificate stable = checkpoints.stable();
        if (stable != null && beat.stable() < stable.index()) {
            if (beat.index() >= stable.index()) {
                core.out.send(sender, new Stable(stable));
            }
        } else if (beat.stable() == before.stable()) {
            for (Checkpoint own : checkpoints.ownAbove(beat.stable())) {
                core.out.sendAfterSync(sender, own);
            }
        }
    }

    /** Sends the proposals and votes of this replica for slots after {@code index} again, if they are overdue. */
    private void repeat(int to, SortedMap<Long, Long> due, long index) {
        long view = core.view.number();
        // A Byzantine replica may always report the same index.
        due.headMap(Math.max(index, core.slots.low()) + 1).clear();
        for (Slot slot : core.slots.above(index, SLOTS_AT_ONCE)) {
            long at = due.computeIfAbsent(slot.index(), i -> core.now() + repeatAfter());
            if (core.now() < at) {
                continue;
            }
            due.put(slot.index(), core.now() + repeatAfter());
            Statement proposal = slot.proposalOf(view);
            Batch batch = proposal == null ? null : slot.body(proposal.digest());
            if (proposal != null
                    && batch != null
                    && proposal.signer() == core.self
                    && slot.preparesFor(proposal).stream().noneMatch(prepare -> prepare.signer() == to)
                    && core.maySend(to, proposal.digest(), batch)) {
                core.out.sendAfterSync(to, new PrePrepare(proposal, batch));
            }
            repeat(to, slot.ownPrepare(), view);
            repeat(to, slot.ownCommit(), view);
        }
    }

    /** Long enough for an agreement and the next beat. */
    private long repeatAfter() {
        return Math.min(2 * core.agreementNanos, core.config.requestNanos() / 2);
    }

    private void repeat(int to, @Nullable Statement own, long view) {
        if (own != null && own.view() == view) {
            core.out.sendAfterSync(to, new Vote(own));
        }
    }

    /** Asks for the next slots at once if those in {@code message} were useful. */
    void received(int sender, Decided message, boolean moved) {
        if (moved && message.more()) {
            waitForAnswer();
            core.out.send(sender, beat(true));
        }
    }

    /** Sends the decided slots from {@code from} on. */
    private void serve(int to, Peer peer, long from) {
        if (from <= compaction.boundary()) {
            Offer offer = compaction.offer();
            if (offer != null) {
                core.out.send(to, offer);
            }
            return;
        }
        long last = execution.durable();
        if (from > last || from < 1 || serving != null || !core.answersTo(to).any(core.now())) {
            return;
        }
        if (from != peer.servedNext && tooSoon(peer.servedAt)) {
            return;
        }
        peer.servedNext = 0;
        peer.servedAt = core.now();
        serving = new CatchupRead(to, peer);
        long end = Math.min(last, from + SLOTS_AT_ONCE - 1);
        core.out.add(new Effect.ReadLog(SERVE, from, end, MAX_BYTES));
        core.out.add(new Effect.ReadRecords(SERVE, RecordKind.CERTIFICATE, from, end, MAX_BYTES));
    }

    void logRead(List<LogEntry> entries) {
        CatchupRead under = serving;
        if (under != null) {
            under.entries = entries;
            answer(under);
        }
    }

    void recordsRead(List<RecordOp.Put> records) {
        CatchupRead under = serving;
        if (under != null) {
            under.certificates = records;
            answer(under);
        }
    }

    private void answer(CatchupRead under) {
        List<LogEntry> entries = under.entries;
        List<RecordOp.Put> certificates = under.certificates;
        if (entries == null || certificates == null) {
            return;
        }
        serving = null;
        int both = Math.min(entries.size(), certificates.size());
        for (int i = 0; i < both; i++) {
            LogEntry entry = entries.get(i);
            if (entry.index() != certificates.get(i).key().index()) {
                return;
            }
            CommitCertificate certificate = certificate(certificates.get(i));
            if (!core.copies.take(under.to, certificate.digest(), entry.size(), core.now())) {
                return;
            }
            boolean more = i == both - 1 && entry.index() < execution.durable();
            core.answersTo(under.to).use(entry.size());
            core.out.send(under.to, new Decided(certificate, entry.batch(), more));
            under.peer.servedNext = entry.index() + 1;
            under.peer.servedAt = core.now();
        }
    }

    private static CommitCertificate certificate(RecordOp.Put record) {
        try {
            return ByteReader.all(record.payload(), CommitCertificate::decode);
        } catch (MalformedException e) {
            throw new Invariant.Violation("an own certificate cannot be read back: " + e.getMessage());
        }
    }
}
