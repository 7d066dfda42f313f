package io.concordat.engine.internal.execution;

import io.concordat.api.View;
import io.concordat.bytes.ByteReader;
import io.concordat.bytes.ByteWriter;
import io.concordat.bytes.Bytes;
import io.concordat.bytes.MalformedException;
import io.concordat.engine.internal.state.legacy.FirstRevisionEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One client session, decoded. Changed only by {@link Sessions}; confined to the applying thread.
 *
 * <p>Replies to commands up to {@code repliesAcked} are dropped; later ones, below {@code next}, are cached; only
 * command {@code next} may be executed.
 */
final class Session {
    private static final int VERSION = 2;
    private static final int ENTRY_OVERHEAD = 32;

    private final Bytes id;
    private final Bytes clientKey;
    private final long timeToLiveNanos;
    /** The log index that its OPEN names. */
    final long openedAt;

    final TreeMap<Long, ReplyGroup> replies = new TreeMap<>();
    final TreeMap<Long, Bytes> events = new TreeMap<>();

    /** Cluster time at which it ends unless renewed. */
    long deadline;

    long next = 1;
    long repliesAcked;
    /** The last event that the client holds. */
    long eventsAcked;

    long nextEvent = 1;
    long keepAlives;
    long replyBytes;
    long eventBytes;
    boolean dirty;
    /** Shared with the other sessions of its key, once {@link Sessions} has added it. */
    KeyUse use = new KeyUse();

    Session(Bytes id, Bytes clientKey, long timeToLiveNanos, long openedAt) {
        this.id = id.compact();
        this.clientKey = clientKey.compact();
        this.timeToLiveNanos = timeToLiveNanos;
        this.openedAt = openedAt;
    }

    static Session decode(Bytes id, Bytes encoded) throws MalformedException {
        ByteReader in = new ByteReader(FirstRevisionEntries.presentSession(encoded));
        int version = in.u8();
        Session session = new Session(id, in.raw(32), in.u64(), in.u64());
        session.deadline = in.u64();
        session.next = in.u64();
        session.repliesAcked = in.u64();
        session.eventsAcked = in.u64();
        session.nextEvent = in.u64();
        session.keepAlives = in.u64();
        in.end();
        if (version != VERSION
                || id.length() != StateKeys.ID_LENGTH
                || session.timeToLiveNanos <= 0
                || session.openedAt < 0
                || session.keepAlives < 0
                || session.deadline < 0
                || session.repliesAcked < 0
                || session.next <= session.repliesAcked
                || session.eventsAcked < 0
                || session.nextEvent <= session.eventsAcked) {
            throw new MalformedException("session " + id + " version " + version + " contradicts itself");
        }
        return session;
    }

    Bytes encode() {
        return new ByteWriter(97)
                .u8(VERSION)
                .raw(clientKey)
                .u64(timeToLiveNanos)
                .u64(openedAt)
                .u64(deadline)
                .u64(next)
                .u64(repliesAcked)
                .u64(eventsAcked)
                .u64(nextEvent)
                .u64(keepAlives)
                .toBytes();
    }

    Bytes id() {
        return id;
    }

    Bytes clientKey() {
        return clientKey;
    }

    long timeToLiveNanos() {
        return timeToLiveNanos;
    }

    void renew(long nowNanos) {
        deadline = deadlineIfRenewed(nowNanos);
    }

    long deadlineIfRenewed(long nowNanos) {
        long until = nowNanos + timeToLiveNanos;
        return until < 0 ? Long.MAX_VALUE : until;
    }

    void keep(ReplyGroup group) {
        replies.put(group.firstNumber(), group);
        replyBytes += group.encoded().length() + ENTRY_OVERHEAD;
        use.replyBytes += KeyUse.cost(group.encoded());
    }

    void drop(ReplyGroup group) {
        replies.remove(group.firstNumber());
        replyBytes -= group.encoded().length() + ENTRY_OVERHEAD;
        use.replyBytes -= KeyUse.cost(group.encoded());
    }

    /** The group that holds an executed and not yet acknowledged number. */
    @Nullable
    ReplyGroup repliesWith(long number) {
        Map.Entry<Long, ReplyGroup> group = replies.floorEntry(number);
        return group == null || group.getValue().lastNumber() < number ? null : group.getValue();
    }

    void keepEvent(long number, Bytes event) {
        events.put(number, event);
        eventBytes += cost(event);
        use.eventBytes += KeyUse.cost(event);
    }

    void dropEvent(long number) {
        Bytes event = events.remove(number);
        if (event != null) {
            eventBytes -= cost(event);
            use.eventBytes -= KeyUse.cost(event);
        }
    }

    /** After a restore: whether replies and events are exactly those that the numbers promise. */
    boolean complete() {
        long expected = 0;
        for (ReplyGroup group : replies.values()) {
            boolean follows = expected == 0 ? group.firstNumber() <= repliesAcked + 1 : group.firstNumber() == expected;
            if (!follows || group.lastNumber() <= repliesAcked) {
                return false;
            }
            expected = group.lastNumber() + 1;
        }
        long unacked = nextEvent - 1 - eventsAcked;
        return next == (expected == 0 ? repliesAcked + 1 : expected)
                && events.size() == unacked
                && (unacked == 0 || events.firstKey() == eventsAcked + 1 && events.lastKey() == nextEvent - 1);
    }

    static int cost(Bytes event) {
        return event.length() + ENTRY_OVERHEAD;
    }

    /**
     * The keys of sessions in the group's state. Part of the format. All start with byte 0, which no state machine can
     * write.
     */
    static final class StateKeys {
        static final int ID_LENGTH = 16;
        static final Bytes SESSIONS = Bytes.wrap(new byte[] {0, 's'});
        static final Bytes REPLIES = Bytes.wrap(new byte[] {0, 'r'});
        static final Bytes EVENTS = Bytes.wrap(new byte[] {0, 'e'});
        static final Bytes ENDED = Bytes.wrap(new byte[] {0, 't'});

        /** The least log index that an OPEN may name. */
        static final Bytes MIN_INDEX = Bytes.wrap(new byte[] {0, 'f'});

        private StateKeys() {}

        static Bytes session(Bytes id) {
            return Bytes.concat(SESSIONS, id);
        }

        static Bytes replies(Bytes id, long firstNumber) {
            return numbered(REPLIES, id, firstNumber);
        }

        static Bytes event(Bytes id, long number) {
            return numbered(EVENTS, id, number);
        }

        static Bytes ended(long sequence) {
            return numbered(ENDED, Bytes.EMPTY, sequence);
        }

        private static Bytes numbered(Bytes prefix, Bytes id, long number) {
            return new ByteWriter(26).raw(prefix).raw(id).u64(number).toBytes().compact();
        }

        /** Takes one entry; {@code key} comes without its prefix. */
        interface Entry {
            void read(ByteReader key, Bytes value) throws MalformedException;
        }

        /** Reads the entries of a restored state, which may be malformed. */
        static void each(View state, Bytes prefix, Entry entry) throws MalformedException {
            List<MalformedException> failed = new ArrayList<>();
            state.scan(prefix, prefix, (key, value) -> {
                try {
                    entry.read(new ByteReader(key.slice(prefix.length(), key.length() - prefix.length())), value);
                } catch (MalformedException e) {
                    failed.add(e);
                }
                return failed.isEmpty();
            });
            if (!failed.isEmpty()) {
                throw new MalformedException("restored state: " + failed.get(0).getMessage(), failed.get(0));
            }
        }
    }

    /** What the open sessions of one client key hold together. It follows from the state and is not stored. */
    static final class KeyUse {
        /** What the state counts for a reply or an event beside its value: the entry and its key. */
        private static final int STATE_OVERHEAD = 160 + 26;

        int sessions;
        long replyBytes;
        long eventBytes;

        static long cost(Bytes value) {
            return (long) value.length() + STATE_OVERHEAD;
        }

        void remove(Session session) {
            sessions--;
            session.replies.values().forEach(group -> replyBytes -= cost(group.encoded()));
            session.events.values().forEach(event -> eventBytes -= cost(event));
        }
    }
}
