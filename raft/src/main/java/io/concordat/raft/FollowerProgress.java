package io.concordat.raft;

import io.concordat.batch.LogEntry;
import io.concordat.bytes.Hash;
import io.concordat.pacing.internal.Overlap;
import io.concordat.protocol.SnapshotMark;
import io.concordat.raft.RaftMessage.Position;
import io.concordat.raft.RaftMessage.Verdict;
import io.concordat.runtime.internal.Invariant;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state that a leader keeps for one follower; {@link Replication} sends accordingly.
 *
 * <pre>
 *   PROBE_DUE        → PROBE_SENT         a probe is sent
 *   any              → REPLICATING        the follower acknowledges a position
 *   any              → SNAPSHOT_OFFERED   the next entry is no longer in the leader's log
 *   any              → PROBE_DUE          a refusal, or a new connection
 *   PROBE_SENT       → PROBE_DUE          the answer is overdue, and the log no longer holds the probed position
 *   SNAPSHOT_OFFERED → PROBE_DUE          the answer is overdue, so the offer is repeated
 * </pre>
 *
 * <p>An answer may take longer than any timeout, so a slow follower is not treated as failed. Overdue entries are not
 * sent again: the leader asks, with a message without entries, whether they have arrived. Only a refusal or a new
 * connection makes it send entries twice, and only a new connection begins a new session.
 */
final class FollowerProgress {
    /**
     * With so many in flight, small batches wait and share the next message: the network sets the pace, not a timer.
     */
    private static final int MAX_MESSAGES = Overlap.MOST;

    /** What the leader may send, and what it waits for. */
    enum State {
        /** The last matching entry is unknown, and nothing is in flight. One message may ask for {@code next - 1}. */
        PROBE_DUE,
        /** That message is in flight. {@code next} stays, and no entry is sent, until the answer arrives. */
        PROBE_SENT,
        /** The follower needs a snapshot first. No entry is sent until it answers. */
        SNAPSHOT_OFFERED,
        /**
         * The logs match. Entries are sent ahead of their acknowledgements, up to a window in bytes, and {@code next}
         * follows them. Only in this state does the window hold anything.
         */
        REPLICATING
    }

    private record InFlight(long last, int bytes) {}

    final FollowerHealth health;

    private State state = State.PROBE_DUE;
    /** The next entry to send; always above {@code match}. */
    private long next;
    /** The last entry that counts towards a commit. It falls only when the follower restarts or loses its log. */
    private long match;
    /** The last entry that has arrived: {@code match}, or more while the follower recovers from a state loss. */
    private long held;
    /** The highest {@code match} of this term. It never falls. */
    private long acknowledged;
    /** Counts the connections. Replies of an earlier session are void. */
    private long session = 1;

    private final ArrayDeque<InFlight> inFlight = new ArrayDeque<>();
    private final int windowBytes;
    private long bytesInFlight;
    /** Where the logs match if all that was sent has arrived; null while a snapshot is offered. */
    private @Nullable Position reached;

    /** The position of the follower's last acknowledgement; null unless entries are replicated. */
    private @Nullable Position confirmed;

    private long waitingSince;
    /** Outlasts {@code SNAPSHOT_OFFERED}, because the transfer may continue; null while replicating. */
    private @Nullable SnapshotMark offered;
    /** The read from disk that will supply the next entries; 0 for none. */
    private long readToken;

    /** The commit index of the last heartbeat. */
    private long announcedCommit;
    /** The newest index that the follower was given for its reads. */
    private long readIndex;

    // What was last seen of the follower. These facts are independent of the state and of each other.
    private long lastContact;
    private boolean connected = true;
    private boolean full;
    private boolean mayRecover;

    FollowerProgress(long next, int windowBytes, long now) {
        this.next = next;
        this.windowBytes = windowBytes;
        this.lastContact = now;
        this.health = new FollowerHealth(now);
    }

    State state() {
        return state;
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

    boolean isConnected() {
        return connected;
    }

    void disconnected() {
        connected = false;
    }

    /** Whether the follower reported a full disk. */
    boolean isFull() {
        return full;
    }

    /** A follower that recovers from a state loss answers no heartbeats, and still needs the log. */
    boolean mayBeRecovering() {
        return connected && mayRecover;
    }

    void answeredHeartbeat(boolean diskFull, long now) {
        contacted(now);
        mayRecover = false;
        full = diskFull;
    }

    void answeredEntries(Verdict verdict) {
        mayRecover = verdict != Verdict.ACCEPTED;
        health.expectNoAnswer();
    }

    void confirms(Position position) {
        confirmed = position;
    }

    @Nullable
    Position confirmed() {
        return confirmed;
    }

    void contacted(long now) {
        lastContact = now;
    }

    /** See {@link OwnClock}. */
    void postpone(long nanos, long now) {
        lastContact = Math.min(now, lastContact + nanos);
        health.postpone(nanos);
    }

    /** The hash of the entry before {@link #next}, if that was the last one sent. */
    @Nullable
    Hash lastSentHash() {
        return state == State.REPLICATING && reached != null && reached.index() == next - 1 ? reached.hash() : null;
    }

    /** Whether another message may be sent; {@code unsent} bytes wait, and {@code filled} bytes fill a message. */
    boolean admits(long unsent, long filled) {
        if (state != State.REPLICATING) {
            return state == State.PROBE_DUE;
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
        if (state != State.REPLICATING) {
            state = State.PROBE_SENT;
            reached = previous;
            waitingSince = now;
            return;
        }
        long first = entries.get(0).index();
        Invariant.check(first == next, "sent from %d, not from %d", first, next);
        if (inFlight.isEmpty()) {
            waitingSince = now;
        }
        int size = RaftLog.bytes(entries);
        reached = Position.of(entries.get(entries.size() - 1));
        inFlight.addLast(new InFlight(reached.index(), size));
        bytesInFlight += size;
        next = reached.index() + 1;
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
        if (state != State.REPLICATING) {
            state = State.REPLICATING;
            next = index + 1;
        }
        next = Math.max(next, Math.max(index, match) + 1);
        check();
    }

    /** The logs differ at {@code refused}; {@code candidate} is the last position where they may agree. */
    void refused(long refused, long candidate) {
        if (state == State.REPLICATING ? refused <= match : refused != next - 1) {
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
        return (awaitsProbeAnswer() || !inFlight.isEmpty()) && now - waitingSince >= timeout;
    }

    /**
     * Where the logs match if everything that was sent has arrived: the question for an overdue answer. Null when the
     * follower needs a snapshot, because the log begins at {@code boundary}, after that position.
     */
    @Nullable
    Position askAgain(long boundary, long now) {
        waitingSince = now;
        health.asked(now);
        if (reached == null || reached.index() < boundary) {
            if (awaitsProbeAnswer()) {
                state = State.PROBE_DUE;
            }
            return null;
        }
        return reached;
    }

    /** A new connection: nothing is in flight, the match is searched again, and older replies are void. */
    void reconnected() {
        connected = true;
        session++;
        probe(state == State.REPLICATING ? held + 1 : next);
    }

    /** A new incarnation of the follower must report what it holds. What it acknowledged stays acknowledged. */
    void restarted(long nextIndex) {
        connected = true;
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
        if (state == State.REPLICATING) {
            probe(held + 1);
        }
        state = State.SNAPSHOT_OFFERED;
        offered = mark;
        reached = null;
        waitingSince = now;
        check();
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

    /** The snapshot that was offered last, until the follower has answered the offer. */
    @Nullable
    SnapshotMark offered() {
        return offered;
    }

    /** Whether a probe or an offer is unanswered, so that nothing else may be sent. */
    boolean awaitsProbeAnswer() {
        return state == State.PROBE_SENT || state == State.SNAPSHOT_OFFERED;
    }

    /** Whether the next entries are being read from disk. */
    boolean awaitsRead() {
        return readToken != 0;
    }

    void reading(long token) {
        readToken = token;
    }

    /** Returns whether {@code token} names the read that this follower waits for. */
    boolean readDone(long token) {
        boolean awaited = token == readToken;
        if (awaited) {
            readToken = 0;
        }
        return awaited;
    }

    private void probe(long from) {
        next = from;
        confirmed = null;
        state = State.PROBE_DUE;
        inFlight.clear();
        bytesInFlight = 0;
        readToken = 0;
        check();
    }

    private void check() {
        Invariant.check(next > match, "next %d must exceed match %d", next, match);
        Invariant.check(match <= held, "match %d, although only %d has arrived", match, held);
        if (state == State.REPLICATING) {
            Invariant.check(offered == null, "a snapshot is offered while entries are replicated");
        } else {
            Invariant.check(inFlight.isEmpty(), "entries are in flight before the match is known");
        }
    }

    void announced(long commit) {
        announcedCommit = commit;
    }

    /** Whether a heartbeat would tell the follower more of {@code commit} than the last one did. */
    boolean mayNotKnow(long commit) {
        return announcedCommit < Math.min(commit, match);
    }

    void readsAt(long index) {
        readIndex = index;
    }

    /** Whether the follower has the entries for its reads, and may not know that they are committed. */
    boolean readsAwaitCommit() {
        return announcedCommit < readIndex && readIndex <= match;
    }
}
