package io.concordat.engine.internal.execution;

import io.concordat.api.KeyedState;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.config.Limits;
import io.concordat.engine.internal.execution.ReplyGroup.CachedReply;
import io.concordat.engine.internal.execution.Session.KeyUse;
import io.concordat.engine.internal.execution.Session.StateKeys;
import io.concordat.engine.internal.state.legacy.FirstRevisionEntries;
import io.concordat.runtime.internal.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * All sessions of a group: a decoded copy of what the group's state holds. Headers are written to the state once per
 * batch by {@link #flush}; replies and events at once. Confined to the applying thread.
 */
public final class Sessions {
    private final KeyedState state;
    private final Limits limits;
    private final StateQuota quota;
    private final EndedSessions ended;
    private final TreeMap<Bytes, Session> byId = new TreeMap<>();
    private final TreeSet<Session> byDeadline =
            new TreeSet<>(Comparator.comparingLong((Session s) -> s.deadline).thenComparing(Session::id));
    private final TreeMap<Bytes, KeyUse> ofKey = new TreeMap<>();
    private final List<Session> dirty = new ArrayList<>();
    private final TreeMap<Bytes, Long> emitted = new TreeMap<>();
    private final TreeSet<Bytes> overflown = new TreeSet<>();
    private SessionRules rules = SessionRules.PRESENT;

    /** Decodes the sessions of {@code state}. */
    Sessions(KeyedState state, Limits limits, StateQuota quota) throws MalformedException {
        this.state = state;
        this.limits = limits;
        this.quota = quota;
        this.ended = new EndedSessions(state, (int) Math.min(limits.sessions(), quota.mostEndedSessions()));
        StateKeys.each(state, StateKeys.SESSIONS, (key, value) -> {
            Bytes id = key.raw(StateKeys.ID_LENGTH);
            key.end();
            Session session = Session.decode(id, value);
            add(session);
        });
        StateKeys.each(state, StateKeys.REPLIES, (key, value) -> {
            Session session = restored(key.raw(StateKeys.ID_LENGTH));
            session.keep(ReplyGroup.decode(key.u64(), value));
            key.end();
        });
        StateKeys.each(state, StateKeys.EVENTS, (key, value) -> {
            Session session = restored(key.raw(StateKeys.ID_LENGTH));
            session.keepEvent(key.u64(), value);
            key.end();
        });
        for (Session session : byId.values()) {
            if (!session.complete()) {
                throw new MalformedException(
                        "session " + session.id() + " lacks replies or events that its numbers promise");
            }
        }
    }

    /** The session rules of the current batch. */
    SessionRules rules() {
        return rules;
    }

    void follow(SessionRules ofBatch) {
        rules = ofBatch;
        quota.suspend(!ofBatch.hasQuota());
    }

    private void add(Session session) {
        byId.put(session.id(), session);
        byDeadline.add(session);
        session.use = ofKey.computeIfAbsent(session.clientKey(), key -> new KeyUse());
        session.use.sessions++;
    }

    private Session restored(Bytes id) throws MalformedException {
        Session session = byId.get(id);
        if (session == null) {
            throw new MalformedException("entries of session " + id + ", which does not exist");
        }
        return session;
    }

    @Nullable
    Session find(Bytes id) {
        return byId.get(id);
    }

    /** At most {@code most} sessions: the one with this id, or those of this client key. */
    List<Session> of(Bytes idOrKey, int most) {
        return byId.values().stream()
                .filter(session ->
                        session.id().equals(idOrKey) || session.clientKey().equals(idOrKey))
                .limit(most)
                .toList();
    }

    /** The reply to a number that was executed and not yet acknowledged, or null. */
    public @Nullable CachedReply reply(Bytes id, long number) {
        Session session = byId.get(id);
        ReplyGroup group = session == null ? null : session.repliesWith(number);
        if (session == null || group == null) {
            return null;
        }
        Bytes result = group.result(number);
        return new CachedReply(
                session.clientKey(), result.get(0) == ReplyGroup.REFUSED, result.slice(5, result.length() - 5));
    }

    public int size() {
        return byId.size();
    }

    /** Whether no further session may be opened, in total or by this key. */
    public boolean full(Bytes clientKey) {
        KeyUse use = ofKey.get(clientKey);
        return byId.size() >= limits.sessions() || (use == null ? 0 : use.sessions) >= limits.sessionsPerClient();
    }

    /** Whether the session ended recently. It must not be opened again. */
    public boolean hasEnded(Bytes id) {
        return ended.contains(id);
    }

    /** From now on {@link #hasEnded} is true for {@code id}, or {@link #leastIndex} is above {@code index}. */
    public void neverAgain(Bytes id, long index) {
        ended.add(id, index, rules);
    }

    /** An OPEN that names an older log index may be a copy from a session whose end is no longer stored. */
    public long leastIndex() {
        return ended.leastIndex();
    }

    void open(Session session, long nowNanos) {
        Invariant.check(!byId.containsKey(session.id()), "session opened twice");
        session.renew(nowNanos);
        add(session);
        touch(session);
    }

    /** Renews the session if {@code number} is new. Returns the greatest number so far. */
    long keepAlive(Session session, long number, long nowNanos) {
        if (number > session.keepAlives) {
            session.keepAlives = number;
            renew(session, nowNanos);
        }
        return session.keepAlives;
    }

    void renew(Session session, long nowNanos) {
        byDeadline.remove(session);
        session.renew(nowNanos);
        byDeadline.add(session);
        touch(session);
    }

    /** Drops replies and events that the client has received; numbers that do not exist yet are ignored. */
    void acknowledge(Session session, long replies, long events) {
        long upTo = Math.min(replies, session.next - 1);
        if (upTo > session.repliesAcked) {
            session.repliesAcked = upTo;
            touch(session);
            while (!session.replies.isEmpty()
                    && session.replies.firstEntry().getValue().lastNumber() <= upTo) {
                ReplyGroup oldest = session.replies.firstEntry().getValue();
                session.drop(oldest);
                state.remove(StateKeys.replies(session.id(), oldest.firstNumber()));
            }
        }
        long eventsUpTo = Math.min(events, session.nextEvent - 1);
        while (session.eventsAcked < eventsUpTo) {
            session.eventsAcked++;
            session.dropEvent(session.eventsAcked);
            state.remove(StateKeys.event(session.id(), session.eventsAcked));
            touch(session);
        }
    }

    /**
     * Bytes of replies that the session may add; the last reply may exceed them. A session gets a quarter of what its
     * key has left, so that abandoned sessions leave room for the others.
     */
    long replyRoom(Session session) {
        long left = quota.unacknowledgedPerKey() - session.use.replyBytes - session.use.eventBytes;
        return Math.min(limits.sessionReplyBytes(), left / 4) - session.replyBytes;
    }

    /** Caches the results of commands just executed and moves the session past them. */
    void executed(Session session, ReplyGroup group) {
        Invariant.check(
                group.firstNumber() == session.next,
                "replies from %d kept where %d was next",
                group.firstNumber(),
                session.next);
        session.keep(group);
        session.next = group.lastNumber() + 1;
        state.put(StateKeys.replies(session.id(), group.firstNumber()), group.encoded());
        touch(session);
    }

    /**
     * Ignored for a session that has ended. A session with too many unacknowledged events ends with the batch ({@link
     * #overflown}), because it must not miss an event silently.
     */
    public void emit(Bytes id, Bytes event) {
        Session session = byId.get(id);
        if (session == null || overflown.contains(id)) {
            return;
        }
        if (session.eventBytes + Session.cost(event) > limits.sessionEventBytes()
                || session.use.eventBytes > quota.eventsPerKey(session.events.isEmpty())) {
            overflown.add(session.id());
            return;
        }
        Bytes kept = event.compact();
        long number = session.nextEvent++;
        session.keepEvent(number, kept);
        state.put(StateKeys.event(session.id(), number), kept);
        emitted.putIfAbsent(session.id(), number);
        touch(session);
    }

    /** The expired session that is first by (deadline, id); null when there is none. */
    @Nullable
    Session due(long nowNanos) {
        return byDeadline.isEmpty() || byDeadline.first().deadline > nowNanos ? null : byDeadline.first();
    }

    /** How many sessions the state holds, open and ended ones. */
    public int known() {
        return byId.size() + ended.ids.size();
    }

    /** Cluster time, nanoseconds; {@link Long#MAX_VALUE} for never. */
    public long nextDeadline() {
        return byDeadline.isEmpty() ? Long.MAX_VALUE : byDeadline.first().deadline;
    }

    /** A session that must end because it does not acknowledge its events; null when there is none. */
    @Nullable
    Session overflown() {
        Bytes id = overflown.pollFirst();
        while (id != null && !byId.containsKey(id)) {
            id = overflown.pollFirst();
        }
        return id == null ? null : byId.get(id);
    }

    void end(Session session) {
        byId.remove(session.id());
        byDeadline.remove(session);
        session.use.remove(session);
        if (session.use.sessions == 0) {
            ofKey.remove(session.clientKey());
        }
        emitted.remove(session.id());
        state.remove(StateKeys.session(session.id()));
        session.replies.values().forEach(g -> state.remove(StateKeys.replies(session.id(), g.firstNumber())));
        session.events.keySet().forEach(n -> state.remove(StateKeys.event(session.id(), n)));
        ended.add(session.id(), session.openedAt, rules);
    }

    /** Writes changed sessions to the state and returns the events of the batch, by session id. */
    public List<SessionEvents> flush() {
        for (Session session : dirty) {
            session.dirty = false;
            if (byId.get(session.id()) == session) {
                state.put(StateKeys.session(session.id()), rules.storedSession(session.encode()));
            }
        }
        dirty.clear();
        if (emitted.isEmpty()) {
            return List.of();
        }
        List<SessionEvents> events = new ArrayList<>();
        for (Map.Entry<Bytes, Long> entry : emitted.entrySet()) {
            Session session = byId.get(entry.getKey());
            if (session != null) {
                events.add(from(session, entry.getValue()));
            }
        }
        emitted.clear();
        return events;
    }

    /** Events that the session has not acknowledged, for a reconnected client. */
    public List<SessionEvents> unacknowledged(Bytes id) {
        Session session = byId.get(id);
        return session == null || session.events.isEmpty()
                ? List.of()
                : List.of(from(session, session.events.firstKey()));
    }

    private static SessionEvents from(Session session, long first) {
        return new SessionEvents(
                session.id(),
                session.clientKey(),
                first,
                List.copyOf(session.events.tailMap(first).values()));
    }

    public Limits limits() {
        return limits;
    }

    private void touch(Session session) {
        if (!session.dirty) {
            session.dirty = true;
            dirty.add(session);
        }
    }

    /**
     * The sessions that ended last, as many as the limits allow. A late copy of an OPEN must not bring a session back
     * to number 1: late copies of its commands would then run a second time. For sessions that are no longer stored
     * here, the log index that their OPENs named is refused. Executed ENDs are stored in the same way.
     */
    static final class EndedSessions {
        private final KeyedState state;
        private final int most;
        private final TreeMap<Long, Ended> bySequence = new TreeMap<>();
        private final TreeSet<Bytes> ids = new TreeSet<>();
        private long leastIndex;

        private record Ended(Bytes id, long openedAt) {}

        EndedSessions(KeyedState state, int most) throws MalformedException {
            this.state = state;
            this.most = most;
            StateKeys.each(state, StateKeys.ENDED, (key, value) -> {
                ByteReader in = new ByteReader(FirstRevisionEntries.presentEnd(value));
                Ended session = new Ended(in.raw(StateKeys.ID_LENGTH).compact(), in.u64());
                in.end();
                bySequence.put(key.u64(), session);
                key.end();
                ids.add(session.id());
            });
            Bytes least = state.get(StateKeys.MIN_INDEX);
            leastIndex = least == null ? 0 : new ByteReader(least).u64();
        }

        boolean contains(Bytes id) {
            return ids.contains(id);
        }

        long leastIndex() {
            return leastIndex;
        }

        void add(Bytes id, long openedAt, SessionRules rules) {
            long sequence = bySequence.isEmpty() ? 1 : bySequence.lastKey() + 1;
            bySequence.put(sequence, new Ended(id, openedAt));
            ids.add(id);
            state.put(
                    StateKeys.ended(sequence),
                    rules.storedEnd(new ByteWriter(24).raw(id).u64(openedAt).toBytes()));
            while (bySequence.size() > most) {
                var oldest = bySequence.pollFirstEntry();
                ids.remove(oldest.getValue().id());
                state.remove(StateKeys.ended(oldest.getKey()));
                if (rules.opensNameAnIndex() && oldest.getValue().openedAt() >= leastIndex) {
                    leastIndex = oldest.getValue().openedAt() + 1;
                    state.put(
                            StateKeys.MIN_INDEX,
                            new ByteWriter(8).u64(leastIndex).toBytes());
                }
            }
        }
    }

    /**
     * Consecutive events of one session, numbered from {@code firstNumber}: what an EVENTS frame carries.
     *
     * @param session 16 bytes
     * @param clientKey the session's owner, 32 bytes: only this client may receive the events
     */
    public record SessionEvents(Bytes session, Bytes clientKey, long firstNumber, List<Bytes> events) {
        public SessionEvents {
            events = List.copyOf(events);
        }
    }
}
