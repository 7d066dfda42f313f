package io.concordat.raft;

import io.concordat.batch.LogEntry;
import io.concordat.bytes.Hash;
import io.concordat.protocol.Effect;
import io.concordat.protocol.Event;
import io.concordat.protocol.SnapshotMark;
import io.concordat.raft.RaftMessage.AppendEntries;
import io.concordat.raft.RaftMessage.InstallSnapshot;
import io.concordat.raft.RaftMessage.Position;
import io.concordat.runtime.Invariant;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state that a leader keeps for one follower; {@link Replication} sends accordingly.
 *
 * <p>Probing: the leader looks for the last matching entry, one message at a time. Replicating: entries are sent ahead
 * of their acknowledgements, up to a window in bytes. While the next entry is no longer in the leader's log, a snapshot
 * is offered like a probe. {@code next > match} always; within a session, the match never falls.
 *
 * <p>An answer may take longer than any timeout, so a slow follower is not treated as failed. Overdue entries are not
 * sent again: the leader asks, with a message without entries, whether they have arrived. Only a refusal or a new
 * connection makes it send entries twice, and only a new connection begins a new session.
 */
final class FollowerProgress {
    /**
     * With so many in flight, small batches wait and share the next message: the network sets the pace, not a timer.
     */
    private static final int MAX_MESSAGES = 8;

    private record InFlight(long last, int bytes) {}

    /** False after a connection was lost. */
    boolean connected = true;
    /** Whether the follower reported a full disk. */
    boolean full;
    /** One that recovers from a state loss answers no heartbeats, and still needs the log. */
    boolean mayRecover;

    private final ArrayDeque<InFlight> inFlight = new ArrayDeque<>();
    private final int windowBytes;
    private long next;
    private long match;
    private long held;
    private long acknowledged;
    private @Nullable SnapshotMark offered;
    private long session = 1;
    private long bytesInFlight;
    private boolean probing = true;
    private boolean probeSent;
    private @Nullable Position reached;
    private long waitingSince;
    private long lastContact;
    private boolean excused;
    private long readToken;

    FollowerProgress(long next, int windowBytes, long now) {
        this.next = next;
        this.windowBytes = windowBytes;
        this.lastContact = now;
    }

    long next() {
        return next;
    }

    long match() {
        return match;
    }

    /** The highest index that this follower ever acknowledged in this term, in whatever incarnation. */
    long acknowledged() {
        return acknowledged;
    }

    long session() {
        return session;
    }

    long bytesInFlight() {
        return bytesInFlight;
    }

    long lastContact() {
        return lastContact;
    }

    void contacted(long now) {
        lastContact = now;
        excused = false;
    }

    /**
     * The leader itself did not run for {@code nanos} and could not read an answer. This extends the deadline once
     * after each answer: when every tick comes late, a leader without a quorum must still step down.
     */
    void paused(long nanos, long now) {
        if (!excused) {
            lastContact = Math.min(now, lastContact + nanos);
            excused = true;
        }
    }

    /** Whether another message may be sent; {@code unsent} bytes wait, and {@code filled} bytes fill a message. */
    boolean admits(long unsent, long filled) {
        if (probing) {
            return !probeSent;
        }
        if (unsent == 0) {
            return false;
        }
        // A follower with a full disk may drop what it gets: one message shows whether it has room again.
        return inFlight.isEmpty()
                || (!full
                        && bytesInFlight + unsent <= windowBytes
                        && (inFlight.size() < MAX_MESSAGES || unsent >= filled));
    }

    void sent(Position previous, List<LogEntry> entries, long now) {
        if (probing) {
            probeSent = true;
            reached = previous;
            waitingSince = now;
            return;
        }
        long first = entries.get(0).index();
        Invariant.check(first == next, "sent from %d, not from %d", first, next);
        if (inFlight.isEmpty()) {
            waitingSince = now;
        }
        int size = bytes(entries);
        reached = Position.of(entries.get(entries.size() - 1));
        inFlight.addLast(new InFlight(reached.index(), size));
        bytesInFlight += size;
        next = reached.index() + 1;
    }

    static int bytes(List<LogEntry> entries) {
        int size = 0;
        for (LogEntry entry : entries) {
            size += entry.size();
        }
        return size;
    }

    /** Everything up to {@code index} has arrived. {@code counts}: it is durable, and may count towards a commit. */
    void arrived(long index, boolean counts, long now) {
        if (counts && index > match) {
            match = index;
            acknowledged = Math.max(acknowledged, match);
        }
        held = Math.max(held, index);
        offered = null;
        while (!inFlight.isEmpty() && inFlight.getFirst().last() <= index) {
            bytesInFlight -= inFlight.removeFirst().bytes();
            waitingSince = now;
        }
        if (probing) {
            probing = false;
            probeSent = false;
            next = index + 1;
        }
        next = Math.max(next, Math.max(index, match) + 1);
        check();
    }

    /** The logs differ at {@code refused}; {@code candidate} is the last position where they may agree. */
    void refused(long refused, long candidate) {
        if (probing ? refused != next - 1 : refused <= match) {
            return; // answers an older message
        }
        if (refused <= match) {
            match = 0; // within this session the follower no longer has what it acknowledged: it has lost its log
        }
        held = match;
        probe(Math.max(match + 1, Math.min(candidate + 1, refused)));
    }

    /** Whether something in flight has had no answer for {@code timeout} nanoseconds. */
    boolean overdue(long now, long timeout) {
        return (probeSent || !inFlight.isEmpty()) && now - waitingSince >= timeout;
    }

    /**
     * Where the logs match if everything that was sent has arrived: the question for an overdue answer. Null when the
     * follower needs a snapshot, because the log begins at {@code boundary}, after that position.
     */
    @Nullable
    Position askAgain(long boundary, long now) {
        waitingSince = now;
        if (reached == null || reached.index() < boundary) {
            probeSent = false;
            return null;
        }
        return reached;
    }

    /** A new connection: nothing is in flight, the match is searched again, and older replies are void. */
    void reconnected() {
        session++;
        probe(probing ? next : held + 1);
    }

    /** A new incarnation of the follower must report what it holds. What it acknowledged stays acknowledged. */
    void restarted(long nextIndex) {
        session++;
        match = 0;
        held = 0;
        probe(nextIndex);
    }

    /**
     * The follower needs {@code mark} before any entry, and the leader waits for an answer to that. A repeated offer
     * may name the same snapshot, so that a transfer in progress is not wasted.
     */
    void offering(SnapshotMark mark, long now) {
        if (!probing) {
            probe(held + 1);
        }
        offered = mark;
        reached = null;
        probeSent = true;
        waitingSince = now;
    }

    /** The follower cannot get the snapshot at {@code index}: after a pause, the leader offers another one. */
    boolean declined(long index, long now) {
        boolean declines = offered != null && offered.index() == index;
        if (declines) {
            offered = null;
            waitingSince = now;
        }
        return declines;
    }

    /** The follower may still ask for the entries after this one. */
    long needsAfter() {
        return offered == null ? held : offered.index();
    }

    private void probe(long from) {
        next = from;
        probing = true;
        probeSent = false;
        inFlight.clear();
        bytesInFlight = 0;
        readToken = 0;
        check();
    }

    private void check() {
        Invariant.check(next > match, "next %d must exceed match %d", next, match);
    }

    /** Sends a follower what it lacks: from memory before the leader's own write is done, or from disk. */
    static final class Replication {
        private final RaftCore core;

        Replication(RaftCore core) {
            this.core = core;
        }

        /** Sends as much as the follower's window admits. */
        void replicate(int node, FollowerProgress progress) {
            RaftLog log = core.log;
            int full = core.config.appendBytes();
            while (progress.readToken == 0) {
                if (progress.next <= log.boundary().index()) {
                    offer(node, progress);
                    return;
                }
                Hash before = log.knownHash(progress.next - 1);
                List<LogEntry> entries = before == null ? null : log.cache.range(progress.next, log.lastIndex(), full);
                if (before == null || entries == null) {
                    if (progress.admits(full, full)) {
                        readFor(progress);
                    }
                    return;
                }
                if (!progress.admits(bytes(entries), full / 2)) {
                    return;
                }
                send(node, progress, before, entries);
            }
        }

        /**
         * Offers a snapshot, because the log no longer holds what the follower lacks; again while there is no answer.
         */
        private void offer(int node, FollowerProgress progress) {
            if (progress.probing && !progress.admits(0, 0)) {
                return;
            }
            SnapshotMark before = progress.offered;
            boolean continues =
                    before != null && before.index() >= core.log.boundary().index();
            SnapshotMark mark = continues ? before : core.log.snapshot();
            if (mark == null) {
                throw new Invariant.Violation("the log begins after " + core.log.boundary() + " without a snapshot");
            }
            progress.offering(mark, core.now());
            core.out.send(node, new InstallSnapshot(core.term(), mark, progress.session, progress.acknowledged));
        }

        /** Asks whether what was sent has arrived: without entries, so that a slow link is not made slower. */
        void askAgain(int node, FollowerProgress progress) {
            Position question = progress.askAgain(core.log.boundary().index(), core.now());
            if (question != null) {
                append(node, progress, question, List.of());
            }
        }

        /** Also reads the entry before the next one, because its hash is where the chain begins. */
        private void readFor(FollowerProgress progress) {
            long from = Math.max(core.log.boundary().index() + 1, progress.next - 1);
            long to = Math.max(from, core.log.durable());
            progress.readToken = core.nextToken();
            core.out.add(new Effect.ReadLog(progress.readToken, from, to, core.config.readBytes()));
        }

        /** Sends what was read if the follower still lacks it; otherwise the next tick continues. */
        void read(int node, FollowerProgress progress, Event.LogRead read) {
            if (read.token() != progress.readToken) {
                return;
            }
            progress.readToken = 0;
            RaftLog log = core.log;
            long from = Math.max(log.boundary().index() + 1, progress.next - 1);
            List<LogEntry> found = read.entries();
            if (!log.confirms(found, from)) {
                return;
            }
            int limit = core.config.appendBytes();
            boolean withPrevious = from < progress.next;
            Hash before = withPrevious ? found.get(0).hash() : log.boundary().hash();
            List<LogEntry> entries = upTo(found, withPrevious ? 1 : 0, limit);
            if (entries.isEmpty()) {
                entries = log.cache.range(progress.next, log.lastIndex(), limit);
            }
            if (entries != null && progress.admits(bytes(entries), 0)) {
                send(node, progress, before, entries);
                replicate(node, progress);
            }
        }

        private static List<LogEntry> upTo(List<LogEntry> found, int from, int limit) {
            int to = from;
            long size = 0;
            while (to < found.size() && (to == from || size + found.get(to).size() <= limit)) {
                size += found.get(to).size();
                to++;
            }
            return List.copyOf(found.subList(from, to));
        }

        private void send(int node, FollowerProgress progress, Hash before, List<LogEntry> entries) {
            long previous = progress.next - 1;
            Position position = new Position(previous, core.log.terms.at(previous), before);
            append(node, progress, position, entries);
            progress.sent(position, entries, core.now());
        }

        private void append(int node, FollowerProgress progress, Position previous, List<LogEntry> entries) {
            long commit = core.log.commit();
            core.out.send(
                    node,
                    new AppendEntries(core.term(), previous, entries, commit, progress.session, progress.acknowledged));
        }
    }
}
